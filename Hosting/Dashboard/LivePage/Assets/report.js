// Draws the timeline in a saved report. ReportPage.cs embeds this file and its imports as one script, so their names must be unique.

import { byId, setChildren } from './dom.js';
import { createScale, drawAxis, drawLegend, drawRun } from './timeline.js';

/** @type {TimelineView} */
const savedRun = JSON.parse(byId('run').textContent);

function drawReport() {
  const scale = createScale([savedRun], byId('axis').clientWidth, 1);
  setChildren(byId('axis'), drawAxis(scale));
  setChildren(byId('writes'), drawRun(savedRun, scale));
}

setChildren(byId('legend'), drawLegend([savedRun]));
drawReport();
new ResizeObserver(drawReport).observe(byId('axis'));
