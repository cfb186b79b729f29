// Draws the report of a drill, both on the live page and in a saved file.

import { html, icon, setChildren, syncList } from './dom.js';
import { drawImpact, formatLatency } from './drill-chart.js';
import { drawComparison } from './drill-comparison.js';

/** @type {Record<DrillOutcome, Severity>} */
const severities = { pending: 'neutral', running: 'neutral', passed: 'success', failed: 'error', exited: 'error', inconclusive: 'warning' };

/** @param {DrillResult} result */
function describeOutcome({ outcome, seconds, cause }) {
  return {
    pending: 'Pending',
    running: cause ? 'Not yet' : 'Running',
    passed: seconds === undefined ? 'Passed' : `${seconds} s`,
    failed: 'Failed',
    exited: 'Exited',
    inconclusive: 'No verdict',
  }[outcome];
}

/** Adds up the failures of the affected requests, and all that were sent. @param {DrillResult} result */
function measureImpact({ impact }) {
  const requests = impact?.requests.filter(request => request.isAffected) ?? [];
  const failing = requests.filter(request => request.failed > 0);
  return {
    failed: failing.reduce((sum, request) => sum + request.failed, 0),
    sent: (impact?.requests ?? []).reduce((sum, request) => sum + request.sent, 0),
    latency: Math.max(0, ...requests.map(request => request.maxMilliseconds)),
  };
}

/** @param {DrillResult} result */
function describeImpact(result) {
  const { failed, sent, latency } = measureImpact(result);
  return failed > 0 ? `${failed} of ${sent} failed` : latency > 0 ? `slow, ${formatLatency(latency).replace(' ', '\u00a0')}` : 'unhealthy';
}

/** Returns the result with the most impact on users or, if there was none, the first with a finding. @param {DrillResult[]} results */
function findMostAffected(results) {
  const affected = results.filter(result => result.impact?.isAffected).map(result => ({ result, ...measureImpact(result) }));
  return affected.sort((a, b) => b.failed - a.failed || b.latency - a.latency)[0]?.result
    ?? results.find(result => result.impact && result.findings.length > 0);
}

/** @param {DrillOutcome} outcome */
const drawOutcomeIcon = outcome => icon(outcome === 'running' ? 'busy' : severities[outcome]);

/** @param {DrillResult} result */
function drawOutcome(result) {
  if (result.isUncovered) {
    return [
      html('span', { class: 'pill neutral' }, 'Not covered'),
      result.impact?.isAffected && html('small', { class: 'muted' }, describeImpact(result)),
    ];
  }
  if (result.outcome === 'passed' && result.impact?.isAffected) {
    return [
      html('span', { class: 'pill affected' }, icon('affected'), describeImpact(result)),
      html('small', { class: 'muted' }, result.seconds === undefined ? 'Passed' : `Recovered, ${result.seconds} s`),
    ];
  }
  const isProvisional = result.outcome === 'running' && Boolean(result.cause);
  const severity = result.isAccepted ? 'neutral' : isProvisional ? 'warning' : severities[result.outcome];
  return result.outcome === 'pending'
    ? html('span', { class: 'muted' }, 'Pending')
    : [
      html('span', { class: `pill ${severity}` }, drawOutcomeIcon(result.outcome), describeOutcome(result)),
      result.isAccepted && html('small', { class: 'muted' }, 'Accepted'),
    ];
}

/** @param {DrillResult} result */
const getCellKey = ({ resource, scenario }) => `${resource}:${scenario}`;

/** @typedef {{ name: string, result?: DrillResult, isSelected: boolean }} GridCell */

/** @param {GridCell} cell */
function createCell({ name }) {
  const button = html('button', { type: 'button', 'aria-controls': 'drill-selection' });
  const element = html('td', { 'data-scenario': name }, button);
  return {
    element,
    /** @param {GridCell} cell */
    update({ result, isSelected }) {
      button.hidden = !result;
      if (result) {
        element.dataset.outcome = result.outcome;
        button.value = getCellKey(result);
        button.ariaExpanded = `${isSelected}`;
        setChildren(button, drawOutcome(result));
      }
    },
  };
}

function createRow() {
  const element = html('tr');
  const heading = html('th', { scope: 'row' });
  return {
    element,
    /** @param {DrillResource & { cells: GridCell[] }} row */
    update({ name, clients, cells }) {
      setChildren(heading, name, html('span', { class: 'muted' }, clients.join(', ')));

      // syncList positions every child of the row, so the heading is an item too.
      const first = { name: '', isSelected: false };
      syncList(element, [first, ...cells], cell => (cell === first ? { element: heading, update() {} } : createCell(cell)));
    },
  };
}

/** @param {DrillReport} report @param {DrillResult} result */
function drawSelection({ scenarios, resources }, result) {
  const { impact, outcome, evidence, findings } = result;
  const scenario = scenarios.find(one => one.name === result.scenario);
  const isUnfinished = outcome === 'pending' || outcome === 'running';
  const summary = impact?.summary ?? [isUnfinished ? 'The impact appears when the scenario has ended.' : "The impact wasn't measured."];

  // The evidence of a finding is listed under its cause.
  const lines = new Set([...summary, ...findings.length === 0 ? evidence : []]);
  return [
    html('h2', {}, `${result.resource}, ${result.scenario}`),
    html('p', { class: 'muted' }, scenario?.description, ' ', scenario?.proof),
    html('ul', {}, [...lines].map(line => html('li', {}, line))),
    impact && drawImpact(impact, resources.find(one => one.name === result.resource)?.costs ?? []),
  ];
}

/** @param {string} title @param {string[]} lines */
const drawEntry = (title, lines) => html('li', {}, html('strong', {}, title), lines.map(line => html('span', {}, line)));

/** @param {DrillResult & DrillFinding} finding */
function drawFinding({ resource, scenario, state, evidence, impact, isAccepted }) {
  const title = `${resource}, ${scenario}: ${state}${isAccepted ? ' (accepted)' : ''}`;
  return drawEntry(title, [...new Set([...evidence, ...impact?.summary ?? []])]);
}

/** Formats the calls in a sentence, such as `builder.AddRedisResilience()`, as code. @param {string} text */
const markCode = text => text.split(/(\w[\w.]*\(\))/).map((part, index) => (index % 2 ? html('code', {}, part) : part));

/** Draws a paragraph, and the code that can follow it after a blank line. @param {string} recommendation */
function drawRecommendation(recommendation) {
  const [text, code] = recommendation.split('\n\n');
  return [html('p', {}, markCode(text)), code && html('pre', { tabindex: 0 }, html('code', {}, code))];
}

/** @param {DrillCause} cause @param {DrillResult[]} results */
function drawCause({ id, title, advice, code }, results) {
  const findings = results.flatMap(result => result.findings.filter(one => one.cause === id).map(one => ({ ...result, ...one })));
  const open = findings.filter(finding => !finding.isAccepted);
  const severity = open.length === 0 ? 'neutral' : open.every(finding => finding.outcome === 'running') ? 'warning' : 'error';
  const confirmed = open.filter(finding => finding.outcome !== 'running');
  const accept = [...new Set(confirmed.map(({ resource, scenario }) => `${resource}:${scenario}:${id.split('/')[0]}`))];
  return html(
    'article',
    { class: `drill-cause ${severity}` },
    html('h2', {}, title),
    html('ul', {}, findings.map(drawFinding)),
    html(
      'div',
      {},
      html('p', {}, html('strong', {}, 'How do I fix it? '), markCode(advice)),
      code && html('pre', { tabindex: 0 }, html('code', {}, code)),
      accept.length > 0 && html('p', { class: 'muted' }, 'To accept this instead, pass ', html('code', {}, `--accept ${accept}`), '.')));
}

/** @param {string} title @param {Child[]} items */
const drawNotes = (title, items) =>
  items.length > 0 && html('section', { class: 'drill-notes' }, html('h2', {}, title), html('ul', {}, items));

/** Determines whether the drill ended before its first scenario, as it can at the coverage check. @param {DrillResult[]} results */
const hasNoResults = results => results.every(one => one.outcome === 'inconclusive' && `${one.evidence}` === 'The drill ended early.');

/** @param {DrillResult[]} results */
const drawUndecided = results => [...Map.groupBy(results, one => `${one.resource} ${one.evidence}`).values()]
  .map(same => drawEntry(`${same[0].resource} (${same.map(result => result.scenario).join(', ')})`, same[0].evidence));

/** @param {DrillReport} report */
function drawDetails({ scenarios, resources, results, causes, recommendations = [], coverage, warnings, path }) {
  const notes = [
    drawNotes('Coverage', coverage.map(line => html('li', {}, line))),
    drawNotes('Warnings', warnings.filter(line => !coverage.includes(line)).map(line => html('li', {}, line))),
  ];
  const saved = path && html('p', { class: 'muted' }, 'Saved as ', html('code', {}, path));
  return hasNoResults(results) ? [notes, saved] : [
    causes.map(cause => drawCause(cause, results)),
    recommendations.length > 0 && html(
      'section',
      { class: 'drill-advice' },
      html('h2', {}, 'How do I reduce the impact?'),
      recommendations.map(drawRecommendation)),
    drawNotes('No verdict', drawUndecided(results.filter(one => one.outcome === 'inconclusive' && !one.isUncovered))),
    drawNotes('Not covered', drawUndecided(results.filter(one => one.isUncovered))),
    notes,
    drawNotes('Skipped', scenarios.flatMap(({ name, skipReason }) => (skipReason ? [drawEntry(name, [skipReason])] : []))),
    drawNotes('Watched', resources.flatMap(({ name, watched }) => (watched.length > 0 ? [drawEntry(name, [watched.join(', ')])] : []))),
    drawNotes('Not watched', resources.filter(one => one.unwatched.length > 0).map(one => drawEntry(one.name, one.unwatched))),
    saved,
  ];
}

/**
 * Fills an element with an empty report, and returns a function that draws a report in it. Each part is replaced only if it has changed,
 * so that keyboard focus and selected text survive while the drill is running.
 * @param {HTMLElement} parent
 * @param {{ isCompact?: boolean }} options A compact view collapses the rest of a report that has a comparison.
 */
export function createDrillView(parent, { isCompact } = {}) {
  const status = html('span', { role: 'status' });
  const clock = html('span', { class: 'muted' });
  const summary = html('p', {}, status, clock);
  const headings = html('tr');
  const rows = html('tbody', { click: toggleCell });
  const hint = 'Select a result to see its impact. The time of a passed result shows how long recovery took after the fault had ended.';
  const table = html('table', {}, html('caption', { class: 'muted' }, hint), html('thead', {}, headings), rows);
  const selection = html('section', { id: 'drill-selection', 'aria-label': 'Selected result' });
  const details = html('div', { class: 'drill-details' });
  const grid = html('div', { class: 'drill-grid', role: 'region', 'aria-label': 'Results' }, table);
  const compared = html('div');
  const toggle = html('summary', { hidden: true }, 'Full report');
  const full = html('details', { class: 'drill-full', open: true }, toggle, html('div', {}, grid, selection, details));
  parent.replaceChildren(summary, compared, full);

  /** @type {DrillReport} */
  let current;

  /** The key of the cell that the user selected, or null if they cleared the selection. @type {string | null | undefined} */
  let choice;

  /** @param {Event} event */
  function toggleCell(event) {
    const button = /** @type {Element} */ (event.target).closest('button');
    if (button) {
      choice = button.ariaExpanded === 'true' ? null : button.value;
      draw(current);
    }
  }

  /** @param {DrillReport} report */
  function draw(report) {
    const { outcome, scenarios, resources, results } = report;
    const isAnotherDrill = report.name !== current?.name || (outcome === 'running' && current.outcome !== 'running');
    choice = isAnotherDrill ? undefined : choice;
    current = report;

    const comparison = !hasNoResults(results) && report.comparison;
    setChildren(compared, comparison && drawComparison(comparison, report));
    if (isCompact && toggle.hidden !== !comparison) {
      toggle.hidden = full.open = !comparison;
    }

    const isAffected = outcome === 'passed' && results.some(result => result.impact?.isAffected);
    summary.className = `drill-summary ${isAffected ? 'affected' : severities[outcome]}`;
    setChildren(status, isAffected ? icon('affected') : drawOutcomeIcon(outcome), report.summary);
    setChildren(clock, `${Math.floor(report.seconds / 60)} min ${report.seconds % 60} s`);

    const selected = choice === undefined && outcome !== 'running'
      ? findMostAffected(results)
      : results.find(result => getCellKey(result) === choice);
    const columns = scenarios.filter(scenario => !scenario.skipReason);
    const getCells = (/** @type {string} */ resource) => columns.map(({ name }) => {
      const result = results.find(one => one.resource === resource && one.scenario === name);
      return { name, result, isSelected: result === selected };
    });
    setChildren(
      headings,
      html('th', { scope: 'col' }, 'Resource'),
      columns.map(({ name, description }) => html('th', { scope: 'col', title: description }, name)));
    syncList(rows, resources.map(resource => ({ ...resource, cells: getCells(resource.name) })), createRow);
    grid.hidden = hasNoResults(results);
    setChildren(selection, !grid.hidden && selected && drawSelection(report, selected));
    setChildren(details, drawDetails(report));
  }

  return draw;
}
