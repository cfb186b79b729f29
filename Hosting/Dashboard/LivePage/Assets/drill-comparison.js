// Draws the results of two versions of an app side by side, with a row for each scenario.

import { html, icon } from './dom.js';
import { drawLatencyBars, formatLatency } from './drill-chart.js';

/** The minimum latency that a headline reports as a wait, in milliseconds. A faster request can still count as slow. */
const noticeableWait = 1000;

/** The largest share of slow requests in a green result. The first requests of a fault are slow until the app detects it. */
const maxSlowShare = 1 / 3;

/** Adds up all of a result's requests. @param {DrillImpact} impact */
function addUpRequests({ requests }) {
  const sum = (/** @type {'sent' | 'failed' | 'slow'} */ key) => requests.reduce((total, request) => total + request[key], 0);
  return { sent: sum('sent'), failed: sum('failed'), slow: sum('slow'), slowest: Math.max(0, ...requests.map(one => one.maxMilliseconds)) };
}

/** @param {DrillResult} result @param {DrillImpact} impact @returns {[Severity | 'affected', string]} */
function getHeadline({ outcome, findings, isUncovered }, impact) {
  const { sent, failed, slow, slowest } = addUpRequests(impact);
  if (findings.length > 0) {
    return [outcome === 'running' ? 'warning' : 'error', findings[0].state.replace(/^./, letter => letter.toUpperCase())];
  }
  if (outcome !== 'passed') {
    return ['neutral', outcome === 'running' ? 'Waiting for a verdict' : isUncovered ? 'Not covered' : 'No verdict'];
  }
  if (sent === 0) {
    return ['neutral', 'Recovered, but no requests were measured'];
  }
  if (!impact.isAffected) {
    return failed > 0 ? ['neutral', 'Requests also fail without a fault'] : ['success', "Users weren't affected"];
  }
  if (failed > 0 || slowest >= noticeableWait) {
    return ['affected', failed > 0 ? `${failed} of ${sent} requests failed` : `Users waited up to ${formatLatency(slowest)}`];
  }
  if (slow > sent * maxSlowShare) {
    return ['affected', `${slow} of ${sent} requests were slow`];
  }
  return impact.health?.isAffected || impact.requests.some(request => request.heldUp > 0)
    ? ['affected', impact.summary.join(' ')]
    : ['success', `Every request took under ${formatLatency(noticeableWait)}`];
}

/** @param {DrillResult} result @param {DrillImpact} impact */
function drawStatistics({ outcome, seconds }, impact) {
  const { sent, failed, slow, slowest } = addUpRequests(impact);
  const statistics = {
    ...sent > 0 && { Failed: `${failed}`, Slow: `${slow} of ${sent}`, Slowest: formatLatency(slowest) },
    Recovery: outcome === 'passed' && seconds !== undefined ? `${seconds} s` : '–',
  };
  return html('dl', {}, Object.entries(statistics).map(([name, value]) => html('div', {}, html('dt', {}, name), html('dd', {}, value))));
}

/** @param {DrillResult | undefined} result @param {DrillImpact[]} impacts @param {DrillCause[]} causes */
function drawSide(result, impacts, causes) {
  const cause = causes.find(one => one.id === result?.cause);
  const explanation = cause && html('p', { class: 'muted' }, [cause.title, result?.findings[0]?.evidence[0]].join(' '));
  if (!result?.impact) {
    const state = result?.outcome === 'running' ? [icon('busy'), 'Measuring'] : result?.outcome === 'pending' ? 'Pending' : 'Not measured';
    return [html('p', { class: 'comparison-state muted' }, state), explanation];
  }
  const [tone, headline] = getHeadline(result, result.impact);
  return html(
    'div',
    { class: `comparison-result ${tone}` },
    html('p', { class: 'comparison-state' }, icon(tone), html('strong', {}, headline)),
    drawStatistics(result, result.impact),
    drawLatencyBars(result.impact, impacts),
    explanation);
}

/** @param {string[]} apps @param {DrillReport} report */
const drawComparedRows = (apps, { scenarios, results, causes }) => scenarios.filter(one => !one.skipReason).map(({ name, description }) => {
  const sides = apps.map(app => results.find(result => result.resource === app && result.scenario === name));
  const impacts = results.filter(result => apps.includes(result.resource)).flatMap(result => result.impact ?? []);
  return html(
    'tr',
    { 'data-compared': name },
    html('th', { scope: 'row' }, html('strong', {}, name), sides[0]?.outcome !== 'pending' && html('p', { class: 'muted' }, description)),
    sides.map((side, index) => html('td', { 'data-app': apps[index] }, drawSide(side, impacts, causes))));
});

/** Shows how many of an app's results are green, once the drill has ended. @param {string} app @param {DrillReport} [report] */
function drawSuccessCount(app, report) {
  if (!report || report.outcome === 'running') {
    return undefined;
  }
  const count = report.results.filter(one => one.resource === app && one.impact && getHeadline(one, one.impact)[0] === 'success').length;
  const total = report.scenarios.filter(one => !one.skipReason).length;
  return html('b', { class: 'comparison-count' }, `Handled ${count} of ${total} ${total === 1 ? 'scenario' : 'scenarios'}`);
}

/** Draws a comparison. Without a report, it only introduces the two apps. @param {DrillComparison} apps @param {DrillReport} [report] */
export function drawComparison({ original, changed, change }, report) {
  /** @param {string} title @param {Child} count @param {Child[]} text */
  const heading = (title, count, ...text) => html('th', { scope: 'col' }, html('strong', {}, title), count, html('p', {}, text));
  const legend = "Each bar is one request, and its height is the user's wait. The fault is shaded, and recovery counts from its end. "
    + 'Requests are counted until recovery. A slow request takes over twice its usual time plus 400 ms.';
  return html(
    'table',
    { class: 'comparison', 'aria-label': `${original} compared with ${changed}` },
    report?.results.some(result => result.impact) && html('caption', { class: 'muted' }, legend),
    html('thead', {}, html(
      'tr',
      {},
      report && heading('Scenario', undefined, 'Both apps get the same fault.'),
      heading('Without the fix', drawSuccessCount(original, report), html('b', {}, original), ' is the original app.'),
      heading('How do I fix it?', drawSuccessCount(changed, report), html('b', {}, changed), ' adds ', html('code', {}, change)))),
    report && html('tbody', {}, drawComparedRows([original, changed], report)));
}
