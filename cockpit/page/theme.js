// Light or dark, as chosen in Cockpit's session menu. Each page has to apply that itself.

const prefersDark = matchMedia('(prefers-color-scheme: dark)');

/** @param {string | null} style */
function apply(style = localStorage.getItem('shell:style')) {
  const isDark = style === 'dark' || (style !== 'light' && prefersDark.matches);
  document.documentElement.classList.toggle('dark', isDark);
}

export function followTheme() {
  apply();
  addEventListener('storage', () => apply());
  addEventListener('cockpit-style', (event) => {
    if (event instanceof CustomEvent) apply(event.detail.style);
  });
  prefersDark.addEventListener('change', () => apply());
}
