import { followState } from './api.js';
import { showResourceStates } from './commands.js';
import { byId, icon, setChildren, syncList } from './dom.js';
import { showExperiment, showSkips } from './experiment.js';
import './theme.js';
import { createTopology } from './topology.js';

function showConnection(problem) {
  const severity = problem ? 'error' : 'success';
  byId('connection').className = `pill ${severity}`;
  setChildren(byId('connection'), icon(severity), problem ? 'Disconnected' : 'Live');
  setChildren(byId('offline'), problem);
  byId('offline').hidden = !problem;
  document.body.classList.toggle('offline', Boolean(problem));
}

// The link of a restarted AppHost can differ only in its token, in which case the browser doesn't load the page again.
addEventListener('hashchange', () => location.reload());

followState(message => {
  showConnection(null);
  if (message.topologies) {
    syncList(byId('topologies'), message.topologies, createTopology);
    showResourceStates(message.topologies);
  }
  if (message.skips) {
    showSkips(message.skips);
  }
  if (message.experiment) {
    showExperiment(message.experiment);
  }
}, showConnection);
