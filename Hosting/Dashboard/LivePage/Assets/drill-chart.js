// Draws the impact of one fault on one resource: lanes that share a time axis, and a table of the numbers.
// Horizontal positions are percentages, so the chart fits any width without being redrawn.

import { html, svg } from './dom.js';

/** The height of each kind of lane, and the space above and below its values, in pixels. */
const laneSizes = { request: 92, health: 28, work: 60, bars: 62, padding: 9 };

/** The maximum number of intervals on the time axis. More labels would overlap on a phone. */
const maxTimeIntervals = 8;

/** The marks differ in shape as well as in color. */
const markPaths = { normal: 'M-2 0a2 2 0 1 0 4 0a2 2 0 1 0-4 0', slow: 'M0-4 4 3H-4Z', failed: 'M-3-3 3 3M3-3-3 3' };

/** @typedef {ReturnType<typeof createTimeScale>} TimeScale */

/** @param {number} value */
const formatNumber = value => value.toLocaleString('en-US', { maximumFractionDigits: 1 });

/** @param {number} milliseconds */
export const formatLatency = milliseconds => (milliseconds < 1000 ? `${milliseconds} ms` : `${formatNumber(milliseconds / 1000)} s`);

/** @param {DrillImpact} impact */
function createTimeScale({ requests, health, work, faultSeconds, seconds }) {
  const times = [...requests.flatMap(request => request.points), ...health?.points ?? [], ...work].map(point => point.seconds);
  const start = Math.min(0, ...times) - 1;
  const end = Math.max(faultSeconds, seconds, ...times) + 1;
  const minStep = (end - start) / maxTimeIntervals;
  const step = [1, 2, 5, 10, 20, 30].find(candidate => candidate >= minStep) ?? Math.ceil(minStep / 60) * 60;
  const first = Math.ceil(start / step);
  const width = (/** @type {number} */ duration) => `${(100 * duration / (end - start)).toFixed(2)}%`;
  return {
    faultSeconds,
    seconds,
    ticks: Array.from({ length: Math.ceil(end / step) - first }, (_, index) => (first + index) * step),
    width,
    x: (/** @type {number} */ time) => width(time - start),
  };
}

/** Returns the vertical position of a fraction of a lane's range. @param {number} height @param {number} fraction */
const getLaneY = (height, fraction) => Math.round(height - laneSizes.padding - fraction * (height - 2 * laneSizes.padding));

/** @param {string} kind @param {string} x */
const drawVertical = (kind, x) => svg('line', { class: `chart-${kind}`, x1: x, x2: x, y2: '100%' });

/** @param {string} kind @param {number | string} y */
const drawHorizontal = (kind, y) => svg('line', { class: `chart-${kind}`, x2: '100%', y1: y, y2: y });

/** @param {number} y @param {string} label */
const drawLevel = (y, label) => [drawHorizontal('grid', y), svg('text', { x: -6, y: y + 4, 'text-anchor': 'end' }, label)];

/** Draws the fault. The line at its start keeps an instantaneous fault visible. @param {string} x @param {string} width */
const drawFault = (x, width) => [svg('rect', { class: 'chart-fault', x, width, height: '100%' }), drawVertical('start', x)];

/** @param {keyof typeof markPaths} kind @param {string} x @param {number | string} y @param {string} [title] */
const drawMark = (kind, x, y, title) =>
  svg('svg', { x, y }, svg('path', { class: `chart-${kind}`, d: markPaths[kind] }, title && svg('title', {}, title)));

/** @param {TimeScale} scale @param {DrillRequestPoint} point @param {number | string} y */
function drawPoint(scale, { seconds, milliseconds, status, isFailed, isSlow }, y) {
  const title = `At ${formatNumber(seconds)} s: ${status}, ${formatLatency(milliseconds)}`;
  return drawMark(isFailed ? 'failed' : isSlow ? 'slow' : 'normal', scale.x(seconds), y, title);
}

/** @param {TimeScale} scale @param {{ name: string, unit?: string, description: string, height: number }} lane @param {Child[]} content */
const drawLane = (scale, { name, unit, description, height }, ...content) => [
  html('p', {}, html('strong', {}, name), unit && html('span', { class: 'muted' }, unit)),
  svg(
    'svg',
    { height, role: 'img', 'aria-label': `${name}: ${description}` },
    drawFault(scale.x(0), scale.width(scale.faultSeconds)),
    scale.ticks.map(time => drawVertical('grid', scale.x(time))),
    drawVertical('end', scale.x(scale.seconds)),
    content),
];

/** Draws the latencies on one logarithmic scale from 1 ms. @param {TimeScale} scale @param {DrillRequestImpact[]} requests */
function drawRequestLanes(scale, requests) {
  const height = laneSizes.request;
  const latencies = requests.flatMap(request => [request.baselineMilliseconds, ...request.points.map(point => point.milliseconds)]);
  const decades = Math.log10(Math.max(1000, ...latencies));
  const levels = Array.from({ length: Math.floor(decades) + 1 }, (_, power) => 10 ** power);
  const y = (/** @type {number} */ milliseconds) => getLaneY(height, Math.log10(Math.max(1, milliseconds)) / decades);
  return requests.map(({ request, sent, failed, slow, baselineMilliseconds, points }) => drawLane(
    scale,
    { name: request, unit: 'Latency', description: `${sent} sent, ${failed} failed, ${slow} slow`, height },
    levels.map(level => drawLevel(y(level), formatLatency(level))),
    drawHorizontal('baseline', y(baselineMilliseconds)),
    points.map(point => drawPoint(scale, point, y(point.milliseconds)))));
}

/** @param {TimeScale} scale @param {DrillRequestImpact} health */
const drawHealthLane = (scale, { sent, failed, points }) => drawLane(
  scale,
  { name: 'Health checks', description: `${failed} of ${sent} failed`, height: laneSizes.health },
  points.map(point => drawPoint(scale, point, '50%')));

/** Describes the average rate of work in each period. Only whole seconds count. @param {DrillImpact} impact */
function describeWork({ work, faultSeconds }) {
  const periods = {
    'before the fault': work.filter(point => point.seconds < 0),
    'during the fault': work.filter(point => point.seconds >= 0 && point.seconds + 1 <= faultSeconds),
    'after the fault': work.filter(point => point.seconds >= faultSeconds),
  };
  return Object.entries(periods)
    .filter(([, points]) => points.length > 0)
    .map(([name, points]) => `${formatNumber(points.reduce((sum, point) => sum + point.count, 0) / points.length)} ${name}`)
    .join(', ');
}

/** @param {TimeScale} scale @param {DrillImpact} impact */
function drawWorkLane(scale, impact) {
  const height = laneSizes.work;
  const peak = Math.max(1, ...impact.work.map(point => point.count));
  const bottom = getLaneY(height, 0);
  const bars = impact.work.filter(point => point.count > 0).map(({ seconds, count }) => {
    const y = Math.min(bottom - 1, getLaneY(height, count / peak));
    const title = svg('title', {}, `At ${seconds} s: ${formatNumber(count)}`);
    return svg('rect', { class: 'chart-work', x: scale.x(seconds + 0.1), width: scale.width(0.8), y, height: bottom - y }, title);
  });
  return drawLane(
    scale,
    { name: 'Redis work', unit: 'Per second', description: describeWork(impact), height },
    drawLevel(bottom, '0'),
    drawLevel(getLaneY(height, 1), formatNumber(peak)),
    bars);
}

/** @param {DrillImpact} impact */
function drawChartLegend({ requests, health, faultSeconds, seconds }) {
  /** @param {string} label @param {Child} sample */
  const entry = (label, sample) => html('li', {}, svg('svg', { width: 16, height: 12, 'aria-hidden': 'true' }, sample), label);
  return html(
    'ul',
    { class: 'drill-legend muted', 'aria-label': 'Legend' },
    (requests.length > 0 || health) && [
      entry('Succeeded', drawMark('normal', '50%', '50%')),
      entry('Slow', drawMark('slow', '50%', '50%')),
      entry('Failed', drawMark('failed', '50%', '50%')),
    ],
    requests.length > 0 && entry('Baseline latency', drawHorizontal('baseline', '50%')),
    entry(`Fault (${faultSeconds < 1 ? 'under 1' : formatNumber(faultSeconds)} s)`, drawFault('0', '100%')),
    entry(`End of the measured period (${formatNumber(seconds)} s)`, drawVertical('end', '50%')));
}

/** @param {DrillImpact} impact @param {DrillRequestCost[]} costs */
function drawImpactTable({ requests, health }, costs) {
  const costHeadings = costs.length > 0 ? ['Redis calls', 'Round trips', 'Bytes'] : [];
  const headings = ['Sent', 'Failed', 'Slow', 'Baseline', 'Median', 'Maximum', ...costHeadings];
  const rows = [...requests, ...health ? [health] : []].map(row => {
    const cost = row !== health && costs.find(one => one.request === row.request);
    const values = [
      ...[row.sent, row.failed, row.slow].map(formatNumber),
      formatLatency(row.baselineMilliseconds),
      ...[row.medianMilliseconds, row.maxMilliseconds].map(latency => (row.sent > 0 ? formatLatency(latency) : undefined)),
      ...cost ? [cost.calls, cost.roundTrips, cost.bytes].map(formatNumber) : [],
    ];
    const name = html('th', { scope: 'row' }, row === health ? 'Health checks' : row.request);
    return html('tr', {}, name, headings.map((_, index) => html('td', {}, values[index] ?? '–')));
  });
  return rows.length > 0 && html(
    'div',
    { class: 'drill-numbers', role: 'region', 'aria-label': 'Impact in the measured period', tabindex: 0 },
    html(
      'table',
      {},
      costs.length > 0 && html('caption', { class: 'muted' }, 'Redis calls, round trips, and bytes are per request, without a fault.'),
      html('thead', {}, html('tr', {}, ['Request', ...headings].map(heading => html('th', { scope: 'col' }, heading)))),
      html('tbody', {}, rows)));
}

/** @param {DrillImpact} impact @param {DrillRequestCost[]} costs @returns {Child} */
export function drawImpact(impact, costs) {
  const scale = createTimeScale(impact);
  const hasWork = impact.work.length > 0;
  const labels = scale.ticks.map(time => svg('text', { x: scale.x(time), y: 12, 'text-anchor': 'middle' }, `${time} s`));
  return (impact.requests.length > 0 || impact.health || hasWork) && [
    html(
      'div',
      { class: 'drill-chart' },
      drawRequestLanes(scale, impact.requests),
      impact.health && drawHealthLane(scale, impact.health),
      hasWork && drawWorkLane(scale, impact),
      html('p', { class: 'muted' }, 'Time since the fault began'),
      svg('svg', { height: 16, 'aria-hidden': 'true' }, labels)),
    drawChartLegend(impact),
    drawImpactTable(impact, costs),
    hasWork && html('p', { class: 'muted' }, `Successful Redis commands and messages per second: ${describeWork(impact)}.`),
  ];
}

/**
 * Draws each request as a bar on a linear scale.
 * @param {DrillImpact} impact
 * @param {DrillImpact[]} compared The impacts that share both scales, including this one.
 */
export function drawLatencyBars(impact, compared) {
  const requests = compared.flatMap(one => one.requests);
  const scale = createTimeScale({ ...impact, requests, health: undefined, work: [] });
  const peak = Math.max(1000, ...requests.flatMap(request => request.points).map(point => point.milliseconds));
  const bars = impact.requests.flatMap(request => request.points).map(({ seconds, milliseconds, status, isFailed, isSlow }) => {
    const height = Math.max(3, Math.round(laneSizes.bars * milliseconds / peak));
    const kind = isFailed ? 'failed' : isSlow ? 'slow' : 'normal';
    const title = svg('title', {}, `${status}, ${formatLatency(milliseconds)}`);
    return svg('rect', { class: `bar-${kind}`, x: scale.x(seconds), width: scale.width(0.7), y: laneSizes.bars - height, height }, title);
  });
  return bars.length > 0 && svg(
    'svg',
    { height: laneSizes.bars, role: 'img', 'aria-label': impact.summary.join(' ') },
    svg('rect', { class: 'chart-fault', x: scale.x(0), width: scale.width(Math.max(1, scale.faultSeconds)), height: '100%' }),
    bars);
}
