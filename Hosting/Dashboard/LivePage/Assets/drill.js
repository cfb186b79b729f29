// Starts and cancels drills. The AppHost holds their state, so the page also shows a drill that a command has started.

import { request } from './api.js';
import { byId, html, icon, setChildren } from './dom.js';
import { drawComparison } from './drill-comparison.js';
import { askQuestion, hideQuestion } from './drill-question.js';
import { createDrillView } from './drill-view.js';

const form = byId('drill-form');
const button = byId('drill-run');
const [topology, scenarios] = form.querySelectorAll('select');
const inputs = [...form.querySelectorAll('input')];
const drawDrill = createDrillView(byId('drill-view'), { isCompact: true });

/** @type {DrillView[]} */
let drills = [];

/** Whether the AppHost is inspecting the apps and the data, which it does before it asks a question or starts the drill. */
let isPreparing = false;

/** @param {DrillView | undefined} drill */
const isRunning = drill => drill?.report?.outcome === 'running';

const getSelected = () => drills.find(drill => drill.name === topology.value);

/** Returns undefined for an empty or cleared field, so that the AppHost's option applies. @param {HTMLInputElement} input */
const getValue = ({ type, checked, value }) => (type === 'checkbox' ? checked && 'true' : value.trim()) || undefined;

/** @param {string | null} message */
function showError(message) {
  setChildren(byId('drill-error'), message);
  byId('drill-error').hidden = !message;
}

function show() {
  const drill = getSelected();
  button.classList.toggle('primary', !isRunning(drill));
  setChildren(button, isRunning(drill) ? [icon('stopped'), 'Cancel drill'] : isPreparing ? 'Preparing…' : [icon('play'), 'Run drill']);
  [scenarios, ...inputs].forEach(input => { input.disabled = isRunning(drill); });
  setChildren(
    byId('drill-effect'),
    `A drill makes Redis fail for a few minutes and measures your apps. ${drill?.effect} `,
    drill?.traceUrl && html('a', { href: drill.traceUrl, target: '_blank', rel: 'noreferrer' }, 'View the trace of the last drill'));
  setChildren(byId('drill-preview'), drill?.comparison && !drill.report && drawComparison(drill.comparison));
  byId('drill-view').hidden = !drill?.report;
  if (drill?.report) {
    drawDrill(drill.report);
  }
}

/** @param {DrillView[]} views */
export function showDrills(views) {
  const started = views.find(view => isRunning(view) && !isRunning(drills.find(drill => drill.name === view.name)));
  drills = views;
  byId('drill').hidden = views.length === 0;
  setChildren(topology, views.map(({ name }) => html('option', {}, name)));
  setChildren(scenarios, html('option', { value: '' }, 'default'), views[0]?.selections.map(name => html('option', {}, name)));
  /** @type {HTMLElement} */ (topology.parentElement).hidden = views.length < 2;
  topology.value = started?.name ?? topology.value;
  show();
}

/**
 * Sends a request to start a drill, and shows that it's pending.
 * @param {string} path
 * @param {object} body
 */
async function prepare(path, body) {
  isPreparing = true;
  show();
  try {
    return await request('POST', path, body);
  } finally {
    isPreparing = false;
    show();
  }
}

/**
 * Starts a drill. If the AppHost responds with a question, the request is repeated with the user's answer.
 * @param {string} path
 * @param {object} options
 */
async function start(path, options) {
  const { question } = await prepare(path, options);
  const allowed = question && await askQuestion(question);
  if (allowed) {
    await prepare(`${path}/answer`, { arguments: options, allowed });
  }
}

form.addEventListener('submit', event => {
  event.preventDefault();
  if (isPreparing && !isRunning(getSelected())) {
    return;
  }

  const path = `drills/${encodeURIComponent(topology.value)}`;
  const options = Object.fromEntries(inputs.map(input => [input.name, getValue(input)]));
  showError(null);
  hideQuestion();
  (isRunning(getSelected()) ? request('DELETE', path) : start(path, { scenarios: scenarios.value, ...options }))
    .catch(error => showError(error.message));
});

topology.addEventListener('change', () => {
  hideQuestion();
  show();
});

byId('drill-toggle').addEventListener('click', () => {
  byId('drill-toggle').ariaExpanded = `${!byId('drill-options').toggleAttribute('hidden')}`;
});

// The second click of a double click would cancel the drill that the first one started.
button.addEventListener('click', event => event.detail > 1 && event.preventDefault());
