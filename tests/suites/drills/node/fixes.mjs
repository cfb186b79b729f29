// The files that a drill prints.
export * from '../../../../Hosting/Drills/Causes/Fixes/follow-primary.mjs';
export * from '../../../../Hosting/Drills/Causes/Fixes/handle-rejections.mjs';
export * from '../../../../Hosting/Drills/Causes/Fixes/reconnect-on-error.mjs';
export * from '../../../../Hosting/Drills/Causes/Fixes/socket-timeout.mjs';
export * from '../../../../Hosting/Drills/Causes/Fixes/watchdog.mjs';
