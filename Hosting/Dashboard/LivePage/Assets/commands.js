// Shows the Aspire commands of a topology or a node in a side panel, and runs them.

import { request } from './api.js';
import { byId, html, icon, setChildren, syncList } from './dom.js';
import { describeNode } from './nodes.js';

/** @typedef {{ name: string, path: string }} Panel */

/** The interval at which the open panel refreshes which commands are enabled. */
const refreshIntervalMs = 250;

const dialog = /** @type {HTMLDialogElement} */ (byId('commands'));
const list = byId('commands-list');
const states = new Map();

/**
 * The resource that the panel shows. Each opening gets a new object, so that late responses for an earlier one are ignored.
 * @type {Panel | null}
 */
let current = null;

/**
 * Renders the tables and paragraphs of a command's Markdown output. Everything else stays plain text.
 * @param {string} markdown
 */
function renderDetails(markdown) {
  return markdown.trim().split(/\r?\n\s*\n/).map(block => {
    if (!block.startsWith('|')) {
      return html('p', {}, block);
    }
    const [head, , ...body] = block.split('\n').map(line => line.trim().slice(1, -1).split('|').map(cell => cell.trim()));
    return html('div', { class: 'scroller', tabindex: 0 }, html(
      'table',
      {},
      html('thead', {}, html('tr', {}, head.map(cell => html('th', {}, cell)))),
      html('tbody', {}, body.map(cells => html('tr', {}, cells.map(cell => html('td', {}, cell)))))));
  });
}

/** @param {Panel} panel @param {Severity} severity @param {string} message @param {string} [details] */
function showResult(panel, severity, message, details) {
  if (panel === current) {
    const heading = html('p', {}, icon(severity === 'neutral' ? 'busy' : severity), message);
    setChildren(byId('commands-result'), html('div', { class: `result ${severity}` }, heading, details && renderDetails(details)));
  }
}

/** @param {Panel} panel @param {Command} command @param {Record<string, string>} values */
async function run(panel, command, values) {
  showResult(panel, 'neutral', `Running "${command.displayName}"…`);
  try {
    /** @type {CommandResult} */
    const result = await request('POST', `${panel.path}/${encodeURIComponent(command.name)}`, values);
    showResult(panel, result.success ? 'success' : 'error', result.message ?? `"${command.displayName}" succeeded`, result.details);
  } catch (error) {
    showResult(panel, 'error', /** @type {Error} */ (error).message);
  }
}

/** @param {Command['arguments'][number]} argument */
function createInput({ name, type, value, required, options }) {
  if (type === 'choice' && options) {
    const items = options.map(option => html('option', { value: option.key, selected: option.key === value }, option.value));
    return html('select', { name }, items);
  }
  return type === 'boolean'
    ? html('input', { name, type: 'checkbox', checked: value?.toLowerCase() === 'true' })
    : html('input', { name, value, required, step: 'any', type: { number: 'number', secretText: 'password' }[type] ?? 'text' });
}

/**
 * Creates the form that confirms a command and collects its arguments.
 * @param {Panel} panel
 * @param {Command} command
 * @param {() => void} close
 */
function createForm(panel, command, close) {
  const inputs = command.arguments.map(createInput);
  function submit(/** @type {Event} */ event) {
    event.preventDefault();
    close();
    const values = inputs.map(input => [input.name, input.type === 'checkbox' ? `${input.checked}` : input.value]);
    run(panel, command, Object.fromEntries(values));
  }
  return html(
    'form',
    { submit, 'aria-label': command.confirmation ?? command.displayName },
    command.confirmation && html('p', {}, command.confirmation),
    command.arguments.map((argument, index) => html('label', {}, argument.label, inputs[index])),
    html(
      'div',
      { class: 'actions' },
      html('button', { class: 'button primary' }, command.displayName),
      html('button', { type: 'button', class: 'button', click: close }, 'Cancel')));
}

/** @param {Panel} panel @param {Command} command */
function createCommand(panel, command) {
  const button = html(
    'button',
    { type: 'button', click: activate },
    html('strong', {}, command.displayName),
    html('span', { class: 'muted' }, command.description));
  const element = html('li', { class: 'command', 'data-command': command.name }, button);

  function closeForm() {
    list.querySelector('form')?.remove();
    button.focus();
  }

  function activate(/** @type {Event} */ event) {
    // Ignore the second click of a double click. It can also land on a command that has just moved under the pointer.
    if (/** @type {MouseEvent} */ (event).detail > 1) {
      return;
    }
    const wasOpen = element.querySelector('form');
    closeForm();
    if (!command.isEnabled || wasOpen) {
      return;
    }
    if (command.confirmation || command.arguments.length > 0) {
      element.append(createForm(panel, command, closeForm));
      /** @type {HTMLElement} */ (element.querySelector('form :is(input, select, button)')).focus();
    } else {
      run(panel, command, {});
    }
  }

  return {
    element,
    update(/** @type {Command} */ latest) {
      command = latest;
      element.classList.toggle('recovery', command.isRecovery);

      // A button with the disabled attribute would lose the keyboard focus.
      button.setAttribute('aria-disabled', `${!command.isEnabled}`);
    },
  };
}

/** @param {Panel} panel @param {Command[]} commands */
const showCommands = (panel, commands) => syncList(list, commands, command => createCommand(panel, command));

/** @param {Panel} panel */
async function followCommands(panel) {
  while (panel === current) {
    /** @type {Command[] | undefined} */
    const commands = await request('GET', panel.path).catch(error => showResult(panel, 'error', error.message));
    if (commands && panel === current) {
      const before = [...list.children];
      const hadFocus = list.contains(document.activeElement);
      showCommands(panel, commands);

      // A command can replace itself, as Resume replaces Pause.
      if (hadFocus && !list.contains(document.activeElement)) {
        ([...list.children].find(item => !before.includes(item)) ?? list.firstElementChild)?.querySelector('button')?.focus();
      }
    }
    await new Promise(resolve => setTimeout(resolve, refreshIntervalMs));
  }
}

/**
 * Opens the panel on the side of the window that leaves the opener's topology visible.
 * @param {string} name
 * @param {Element} opener
 */
export function openCommands(name, opener) {
  const card = (opener.closest('.card') ?? opener).getBoundingClientRect();
  dialog.classList.toggle('left', card.left > innerWidth - card.right);
  current = { name, path: `resources/${encodeURIComponent(name)}/commands` };
  setChildren(byId('commands-title'), name);
  setChildren(byId('commands-state'), states.get(name));
  setChildren(byId('commands-result'));
  showCommands(current, []);
  dialog.showModal();
  followCommands(current);
}

/** @param {TopologyView[]} topologies */
export function showResourceStates(topologies) {
  for (const topology of topologies) {
    states.set(topology.name, [topology.status, ...topology.faults].join(', '));
    topology.nodes.forEach(node => states.set(node.name, describeNode(node)));
  }
  setChildren(byId('commands-state'), current && states.get(current.name));
}

byId('commands-close').append(icon('close'));
byId('commands-close').addEventListener('click', () => dialog.close());
dialog.addEventListener('close', () => { current = dialog.open ? current : null; });
