// ESLint's recommended rules, for ci/lint.
const fs = require('node:fs');
const path = require('node:path');
const js = require('@eslint/js');
const globals = require('globals');

// The scripts of the report are joined into one function, and so see each other's names.
const report = 'model/trace/report';
const scripts = fs.readdirSync(report).filter((name) => name.endsWith('.js'));
const textOf = (script) => fs.readFileSync(path.join(report, script), 'utf8');
const declaredIn = (script) =>
  [...textOf(script).matchAll(/^(const|let|function|class) ([\w$]+)/gm)].map(([, kind, name]) => [
    name,
    kind === 'let' ? 'writable' : 'readonly',
  ]);

function settingsOf(script) {
  const others = scripts.filter((other) => other !== script);
  const wordsOfOthers = new Set(others.flatMap((other) => textOf(other).match(/[\w$]+/g)));
  const shared = declaredIn(script)
    .filter(([name]) => wordsOfOthers.has(name))
    .map(([name]) => name.replaceAll('$', '\\$'));
  return {
    files: [`${report}/${script}`],
    languageOptions: {
      sourceType: 'script',
      parserOptions: { ecmaFeatures: { globalReturn: true, impliedStrict: true } },
      globals: { ...globals.browser, ...Object.fromEntries(others.flatMap(declaredIn)) },
    },
    rules: {
      'no-unused-vars': ['error', { varsIgnorePattern: `^(${shared.join('|')})$` }],
    },
  };
}

// The page in Cockpit runs commands as root, and shows names that others have chosen.
const cockpitPage = {
  files: ['cockpit/page/**'],
  languageOptions: { globals: { ...globals.browser, cockpit: 'readonly' } },
  rules: {
    eqeqeq: 'error',
    'max-len': ['error', 100],
    'no-eval': 'error',
    'no-restricted-properties': [
      'error',
      ...['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe', 'write'].map(
        (property) => ({ property, message: 'Names and messages are text: use h() of dom.js.' }),
      ),
    ],
  },
};

module.exports = [
  js.configs.recommended,
  { files: ['ci/**'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
  ...scripts.map(settingsOf),
  cockpitPage,
];
