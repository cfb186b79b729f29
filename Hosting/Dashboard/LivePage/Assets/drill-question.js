// Asks what a drill may do.

import { byId, html } from './dom.js';

const form = /** @type {HTMLFormElement} */ (byId('drill-question'));

/** Closes any open question without an answer. */
export const hideQuestion = () => form.reset();

/**
 * Shows a question. Resolves to the IDs of the allowed actions, or to null if the user cancels.
 * @param {DrillQuestion} question
 * @returns {Promise<string[] | null>}
 */
export function askQuestion({ actions, warning }) {
  const boxes = actions.map(() => html('input', { type: 'checkbox', checked: true }));
  const headings = [...new Set(actions.map(action => action.heading))];
  form.replaceChildren(
    html('h3', {}, 'Confirm what the drill may do'),
    ...headings.map(heading => html('fieldset', {},
      html('legend', {}, heading),
      actions.map((action, index) => action.heading === heading && html('label', {}, boxes[index], action.text)))),
    html('p', {}, warning),
    html('div', {},
      html('button', { class: 'button primary' }, 'Save and run drill'),
      html('button', { class: 'button', type: 'reset' }, 'Cancel')));
  form.hidden = false;
  boxes[0].focus();
  return new Promise(resolve => {
    form.onsubmit = form.onreset = event => {
      event.preventDefault();
      form.hidden = true;
      resolve(event.type === 'submit' ? actions.filter((_, index) => boxes[index].checked).map(action => action.id) : null);
    };
  });
}
