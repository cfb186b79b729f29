// Shows the verdict, the timelines and the table of an experiment. The AppHost decides what passes.

import { byId, html, icon, setChildren } from './dom.js';
import { createScale, drawAxis, drawLegend, drawRun } from './timeline.js';

/** @type {Record<string, string>} */
const remedyNames = { wait: 'WAIT', minReplicas: 'min-replicas' };

/** The minimum time to show after the start of the fault, so that the axis doesn't rescale while the fault lasts. */
const minSeconds = 10;

/** @param {string[]} remedies */
const getColumns = remedies =>
  ['Acknowledged', 'Lost', 'Duplicated', 'Rejected', 'Unknown', 'Downtime', ...remedies.map(remedy => `Lost with ${remedyNames[remedy]}`)];

/** @param {RunView} run @param {string} outcome */
const count = (run, outcome) => run.writes[outcome]?.length ?? 0;

/** @param {number} number */
const format = number => number.toLocaleString('en-US');

/** @param {RunView} run */
function getProgress(run) {
  if (run.state !== 'running') {
    return run.state;
  }
  return !run.target ? 'writing' : run.faultEnd == null ? 'fault active' : 'recovering';
}

/** @param {RunView} run */
function drawOutcome(run) {
  if (run.badge) {
    return html('span', { class: `pill outcome-pill ${run.badge.severity}` }, icon(run.badge.severity), run.badge.text);
  }
  const isFailed = run.state === 'failed';
  return html('span', { class: `pill ${isFailed ? 'warning' : 'neutral'}` }, isFailed && icon('warning'), getProgress(run));
}

/** @param {ExperimentView} experiment @returns {Headline} */
function getHeadline({ state, headline }) {
  if (state === 'canceling') {
    return { severity: 'neutral', text: 'Canceling: restoring the topologies and cleaning up…' };
  }
  const fallback = {
    running: 'Writing, injecting the fault and waiting for recovery…',
    canceled: 'The experiment was canceled.',
    completed: 'No topology completed the experiment.',
  };
  return headline ?? { severity: state === 'completed' ? 'warning' : 'neutral', text: fallback[state] };
}

/** @param {ExperimentRow[]} rows */
function drawTimelines(rows) {
  const runs = rows.flatMap(row => row.runs);
  const scale = createScale(runs, byId('axis').clientWidth, minSeconds);
  setChildren(byId('axis'), drawAxis(scale));
  setChildren(byId('legend'), drawLegend(runs));
  setChildren(byId('lanes'), rows.flatMap(row => row.runs.map(run => html(
    'li',
    { class: `lane ${run.remedy === 'none' ? 'plain' : 'remedy'}` },
    html(
      'div',
      { class: 'lane-label' },
      run.remedy === 'none' ? html('strong', {}, row.name) : html('span', {}, `with ${remedyNames[run.remedy]}`),
      drawOutcome(run)),
    drawRun(run, scale)))));
}

/** @param {ExperimentRow} row @param {string[]} remedies */
function drawRow({ name, runs, explanation }, remedies) {
  const [run] = runs;
  const heading = html('th', { scope: 'row' }, name);
  if (!run) {
    const reason = html('td', { class: 'muted', colspan: 7 + remedies.length }, `Skipped. ${explanation}`);
    return html('tr', { 'data-result': name }, heading, reason);
  }
  const cell = (/** @type {string} */ text, isBad = false) => html('td', { class: `number${isBad ? ' bad' : ''}` }, text);

  /** @param {RunView} one @param {string} outcome */
  const checked = (one, outcome) => (one.state === 'completed' ? cell(format(count(one, outcome)), count(one, outcome) > 0) : cell('–'));
  const cells = [
    cell(format(run.acknowledged)),
    checked(run, 'lost'),
    checked(run, 'duplicated'),
    cell(format(count(run, 'rejected'))),
    cell(format(count(run, 'unknown'))),
    cell(`${run.downtime.toFixed(1)} s`),
    ...remedies.map(remedy => runs.find(one => one.remedy === remedy)).map(one => (one ? checked(one, 'lost') : cell('not needed'))),
  ];
  getColumns(remedies).forEach((column, index) => { cells[index].dataset.label = column; });
  return html('tr', { 'data-result': name }, heading, cells, html('td', { class: 'explanation' }, explanation));
}

/** @param {ExperimentView} experiment */
function drawTable({ plan, topologies }) {
  const remedies = Object.keys(remedyNames).filter(remedy => plan.remedies.includes(remedy));
  return html(
    'table',
    {},
    html('thead', {}, html(
      'tr',
      {},
      html('th', { scope: 'col' }, 'Topology'),
      getColumns(remedies).map(text => html('th', { scope: 'col', class: 'number' }, text)),
      html('th', { scope: 'col', class: 'explanation' }, 'What happened'))),
    html('tbody', {}, topologies.map(row => drawRow(row, remedies))));
}

/** @param {ExperimentView} experiment */
export function showResults(experiment) {
  const { severity, text } = getHeadline(experiment);
  const rows = experiment.topologies.filter(row => row.runs.length > 0);
  const isBusy = severity === 'neutral' && experiment.state !== 'canceled';
  byId('experiment-intro').hidden = true;
  byId('experiment-results').hidden = false;
  byId('timelines').hidden = rows.length === 0;
  byId('verdict').className = severity;
  setChildren(byId('verdict'), icon(isBusy ? 'busy' : severity), html('strong', {}, text), html('span', {}, `Fault: ${experiment.fault}`));
  drawTimelines(rows);
  setChildren(byId('result-table'), drawTable(experiment));
}
