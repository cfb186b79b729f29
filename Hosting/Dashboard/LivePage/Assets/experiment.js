// Starts and cancels experiments. The AppHost holds their state, so every page shows the same one.

import { request } from './api.js';
import { byId, html, icon, setChildren } from './dom.js';
import { showResults } from './results.js';

const form = byId('experiment-form');
const button = byId('run');
const fault = /** @type {HTMLSelectElement} */ (form.querySelector('select'));
const remedies = [...form.querySelectorAll('input')];

/** @type {ExperimentView | null} */
let latest = null;

/** @type {NoticesByFault} */
let skipsByFault = {};

/** @type {NoticesByFault} */
let risksByFault = {};

const isActive = () => latest?.state === 'running' || latest?.state === 'canceling';

/** @param {string | null} message */
function showError(message) {
  setChildren(byId('experiment-error'), message);
  byId('experiment-error').hidden = !message;
}

function showControls() {
  button.classList.toggle('primary', !isActive());
  button.setAttribute('aria-disabled', `${latest?.state === 'canceling'}`);
  setChildren(button, isActive() ? [icon('stopped'), 'Cancel experiment'] : [icon('play'), 'Run experiment']);
  [fault, ...remedies].forEach(input => { input.disabled = isActive(); });
}

/** @param {string} id @param {string} attribute @param {string} title @param {Notice[]} topologies */
function showNotice(id, attribute, title, topologies) {
  const items = topologies.map(({ name, reason }) =>
    html('li', { [attribute]: name }, html('strong', {}, name), ' ', html('span', {}, reason)));
  setChildren(byId(id), topologies.length > 0 && [icon('warning'), html('p', {}, title), html('ul', {}, items)]);
}

function showPreview() {
  const [skips, risks] = [skipsByFault, risksByFault].map(byFault => byFault[fault.value] ?? []);
  const count = (/** @type {Notice[]} */ { length }) => `${length} ${length === 1 ? 'topology' : 'topologies'}`;
  showNotice('experiment-risks', 'data-risk', `This fault can erase your application's existing data in ${count(risks)}:`, risks);
  showNotice('experiment-skips', 'data-skip', `With this fault, the experiment will skip ${count(skips)}:`, skips);
}

/**
 * Shows which topologies the next experiment will skip, and whose data it can erase. Both arguments have lists by fault, and are empty
 * during an experiment.
 * @param {NoticesByFault} skips
 * @param {NoticesByFault} risks
 */
export function showPreviews(skips, risks) {
  [skipsByFault, risksByFault] = [skips, risks];
  showPreview();
}

/** @param {ExperimentView} experiment */
export function showExperiment(experiment) {
  const [isFirst, wasActive] = [latest === null, isActive()];
  latest = experiment;
  if (isFirst || isActive()) {
    fault.value = experiment.plan.fault;
    remedies.forEach(input => { input.checked = experiment.plan.remedies.includes(input.value); });
  }
  showControls();
  showPreview();
  showResults(experiment);

  // In a short window, the last timeline is below the fold. Don't scroll if the user has moved to another part of the page.
  const { top } = byId('verdict').getBoundingClientRect();
  if (wasActive && experiment.state === 'completed' && top > 0 && top < innerHeight) {
    byId('lanes').scrollIntoView({ block: 'nearest' });
  }
}

form.addEventListener('submit', event => {
  event.preventDefault();
  const plan = { fault: fault.value, remedies: remedies.filter(input => input.checked).map(input => input.value) };
  showError(null);

  // On a laptop, the diagrams and the timelines fit on the screen together only without the drill above them.
  const start = () => request('POST', 'experiment', plan).then(() => byId('topologies').scrollIntoView());
  (isActive() ? request('DELETE', 'experiment') : start()).catch(error => showError(error.message));
});

fault.addEventListener('change', showPreview);

// The second click of a double click would cancel the experiment that the first one started.
button.addEventListener('click', event => event.detail > 1 && event.preventDefault());
new ResizeObserver(() => latest && showResults(latest)).observe(byId('axis'));
byId('experiment-warning').prepend(icon('warning'));
showControls();
