// The rules for JavaScript. .ci/lint runs them.

const js = require('@eslint/js');
const globals = require('globals');

const OLDER_THAN_THIS_CHECK = 'agent,cluster,dns,dom,history,links,main,map,status,tables,views,words';

module.exports = [
  { ignores: ['**/target/', `sidecar/src/main/resources/io/paceline/sidecar/ui/{${OLDER_THAN_THIS_CHECK}}.js`] },
  js.configs.recommended,
  { rules: { curly: 'error', eqeqeq: 'error', 'no-shadow': 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { files: ['**/*.js'], languageOptions: { globals: globals.browser } },
];
