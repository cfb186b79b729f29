// Draws writes on the live page and in saved reports. All runs share one time axis, whose origin is the start of the fault.

import { html, svg } from './dom.js';

/** @typedef {{ width: number, ticks: number[], toX(seconds: number): number }} Scale */

/**
 * The mark of each outcome. Writes that the client saw succeed are in the upper lane, and failed writes in the lower one.
 * @type {Record<string, { lane: number, spacing: number, shape: string, meaning: string, isHighlighted?: boolean }>}
 */
const outcomes = {
  acknowledged: { lane: 0, spacing: 4, shape: 'm0-5v10', meaning: 'acknowledged, not read back' },
  stored: { lane: 0, spacing: 4, shape: 'm0-5v10', meaning: 'stored' },
  lost: { lane: 0, spacing: 10, shape: 'm-3-4 6 8m0-8-6 8', meaning: 'acknowledged, then lost', isHighlighted: true },
  duplicated: { lane: 0, spacing: 10, shape: 'm0-4 3.5 4-3.5 4-3.5-4z', meaning: 'stored twice', isHighlighted: true },
  rejected: { lane: 1, spacing: 8, shape: 'm-2.5-2.5h5v5h-5z', meaning: 'rejected' },
  unknown: { lane: 1, spacing: 8, shape: 'm-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0', meaning: 'unknown to the client' },
  unexpected: { lane: 1, spacing: 8, shape: 'm0-3 3 6h-6z', meaning: 'rejected, but stored' },
};

const laneCenters = [14, 32];
const plotHeight = 55;
const labelBaseline = 48;
const margin = 16;

/** A generous estimate of the width of a character, which keeps event labels from overlapping. */
const characterWidth = 5.9;

const minTickDistance = 72;

/** The shortest time without an acknowledgment that is drawn as downtime. Shorter pauses are normal on a busy machine. */
const minGapSeconds = 0.5;

/**
 * Returns the mapping from seconds to pixels, and the times of the ticks. The axis extends to at least `minSeconds`.
 * @param {TimelineView[]} runs
 * @param {number} width
 * @param {number} minSeconds
 * @returns {Scale}
 */
export function createScale(runs, width, minSeconds) {
  const first = Math.min(-1.5, ...runs.flatMap(run => Object.values(run.writes).map(times => times[0])));
  const last = Math.max(minSeconds, ...runs.map(run => Math.ceil(run.end)));
  const perSecond = Math.max(1, width - 2 * margin) / (last - first);
  const minStep = minTickDistance / perSecond;
  const step = [1, 2, 5, 10, 30].find(seconds => seconds >= minStep) ?? 60 * Math.ceil(minStep / 60);
  const ticks = Array.from({ length: Math.floor(last / step) + 1 }, (_, index) => index * step);
  return { width, ticks, toX: seconds => Math.round(margin + (seconds - first) * perSecond) };
}

/**
 * Draws the writes of one outcome. Writes that are closer together than the width of a mark share one.
 * @param {string} name
 * @param {number[]} times
 * @param {Scale} scale
 */
function drawMarks(name, times, scale) {
  const { lane, spacing, shape, isHighlighted } = outcomes[name];
  const y = laneCenters[lane];
  const xs = [...new Set(times.map(time => Math.round(scale.toX(time) / spacing) * spacing))];
  const cell = (/** @type {number} */ x) => `M${x - spacing / 2} ${y - 9}h${spacing}v18h${-spacing}z`;
  return svg(
    'g',
    { class: `outcome ${name}` },
    isHighlighted && svg('path', { class: 'highlight', d: xs.map(cell).join('') }),
    svg('path', { class: 'mark', d: xs.map(x => `M${x} ${y}${shape}`).join('') }));
}

/**
 * Draws a dotted line wherever no write was acknowledged for a while.
 * @param {TimelineView} run
 * @param {Scale} scale
 */
function drawGaps(run, scale) {
  const times = Object.keys(run.writes).filter(name => outcomes[name].lane === 0).flatMap(name => run.writes[name]).sort((a, b) => a - b);
  const gaps = times.map((time, index) => [time, times[index + 1] ?? run.end]).filter(([from, to]) => to - from >= minGapSeconds);
  const line = (/** @type {number[]} */ [from, to]) => `M${scale.toX(from) + 7} ${laneCenters[0]}H${scale.toX(to) - 5}`;
  return svg('path', { class: 'gap', d: gaps.map(line).join('') });
}

/**
 * Labels the events for which there is room. Simultaneous events share a label.
 * @param {RunEvent[]} events
 * @param {Scale} scale
 */
function drawEvents(events, scale) {
  let usedUntil = 0;
  return [...Map.groupBy(events, event => event.time)].map(([time, group]) => {
    const text = group.map(event => event.description).join('; ');
    const [x, width] = [scale.toX(time), text.length * characterWidth + 8];
    const left = x + width > scale.width ? x - width : x;
    if (left < usedUntil) {
      return null;
    }
    usedUntil = left + width;
    return svg(
      'g',
      { class: 'event' },
      svg('path', { d: `M${x + .5} ${laneCenters[0] + 10}V${labelBaseline + 2}` }),
      svg('text', { x: left < x ? x - 4 : x + 4, y: labelBaseline, 'text-anchor': left < x ? 'end' : 'start' }, text));
  });
}

/** @param {TimelineView} run @param {Scale} scale */
export function drawRun(run, scale) {
  const present = Object.keys(outcomes).filter(name => run.writes[name]);
  const summary = [
    ...present.map(name => `${run.writes[name].length} ${name}`),
    ...run.events.map(event => `${event.time.toFixed(1)} s: ${event.description}`),
  ];
  const faultWidth = Math.max(2, scale.toX(run.faultEnd ?? run.end) - scale.toX(0));
  return svg(
    'svg',
    { class: 'plot', width: scale.width, height: plotHeight, role: 'img' },
    svg('title', {}, summary.join('\n') || 'No writes yet'),
    run.target && svg('rect', { class: 'fault-band', x: scale.toX(0), width: faultWidth, height: plotHeight }),
    svg('path', { class: 'grid', d: scale.ticks.map(tick => `M${scale.toX(tick) + .5} 0v${plotHeight}`).join('') }),
    drawEvents(run.events, scale),
    drawGaps(run, scale),
    present.map(name => drawMarks(name, run.writes[name], scale)));
}

/** @param {Scale} scale */
export const drawAxis = scale => svg(
  'svg',
  { class: 'plot', width: scale.width, height: 20, 'aria-hidden': 'true' },
  scale.ticks.map(tick => svg('text', { x: scale.toX(tick), y: 13, 'text-anchor': 'middle' }, tick === 0 ? 'fault starts' : `${tick} s`)));

/** @param {TimelineView[]} runs */
export function drawLegend(runs) {
  const sample = (/** @type {Child} */ content) => svg('svg', { width: 14, height: 18, 'aria-hidden': 'true' }, content);
  return [
    Object.entries(outcomes).filter(([name]) => runs.some(run => run.writes[name])).map(([name, { shape, meaning, isHighlighted }]) => html(
      'li',
      {},
      sample(svg(
        'g',
        { class: `outcome ${name}` },
        isHighlighted && svg('rect', { class: 'highlight', width: 14, height: 18, rx: 2 }),
        svg('path', { class: 'mark', d: `M7 9${shape}` }))),
      meaning)),
    html('li', {}, sample(svg('path', { class: 'gap', d: 'M2 9h12' })), 'no acknowledgment'),
    html('li', {}, sample(svg('rect', { class: 'fault-band', width: 14, height: 18, rx: 2 })), 'fault active'),
  ];
}
