// Follows the theme of the operating system until the user chooses the other one.

import { byId, icon } from './dom.js';

const system = matchMedia('(prefers-color-scheme: dark)');
const button = byId('theme');
const isDark = () => (localStorage.theme ? localStorage.theme === 'dark' : system.matches);

function apply() {
  document.documentElement.dataset.theme = localStorage.theme ?? 'system';
  button.setAttribute('aria-pressed', `${isDark()}`);
}

button.append(icon('theme'));
button.addEventListener('click', () => {
  if (isDark() === system.matches) {
    localStorage.theme = system.matches ? 'light' : 'dark';
  } else {
    localStorage.removeItem('theme');
  }
  apply();
});
system.addEventListener('change', apply);
apply();
