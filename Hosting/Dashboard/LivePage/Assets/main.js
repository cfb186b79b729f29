import { followState } from './api.js';
import { showResourceStates } from './commands.js';
import { byId, icon, setChildren, syncList } from './dom.js';
import { showDrills } from './drill.js';
import { showExperiment, showPreviews } from './experiment.js';
import './theme.js';
import { createTopology } from './topology.js';

/** @param {string | null} problem */
function showConnection(problem) {
  const severity = problem ? 'error' : 'success';
  byId('connection').className = `pill ${severity}`;
  setChildren(byId('connection'), icon(severity), problem ? 'Disconnected' : 'Live');
  setChildren(byId('offline'), problem);
  byId('offline').hidden = !problem;
  document.body.classList.toggle('offline', Boolean(problem));
}

// The browser logs the error itself. Events without an error are harmless notices, such as those of a ResizeObserver.
addEventListener('error', ({ error }) => {
  if (error) {
    setChildren(byId('page-error'), `This page had a script error and may be out of date. Reload it. The error was: ${error.message}`);
    byId('page-error').hidden = false;
  }
});

// The link of a restarted AppHost can differ only in its token, in which case the browser doesn't load the page again.
addEventListener('hashchange', () => location.reload());

followState(message => {
  showConnection(null);
  if (message.topologies) {
    // The experiment needs replicas, so single servers are drawn below it.
    const replicated = message.topologies.filter(topology => topology.nodes.length > 1);
    syncList(byId('topologies'), replicated, createTopology);
    syncList(byId('servers'), message.topologies.filter(topology => !replicated.includes(topology)), createTopology);
    showResourceStates(message.topologies);
    byId('experiment').hidden = replicated.length === 0;
  }
  if (message.drills) {
    showDrills(message.drills);
  }
  if (message.skips && message.risks) {
    showPreviews(message.skips, message.risks);
  }
  if (message.experiment) {
    showExperiment(message.experiment);
  }
}, showConnection);
