// Lint rules: types are checked, promises are not dropped, and functions and files stay small (CONTRIBUTING.md).
import tseslint from 'typescript-eslint';

const ENVIRONMENT = { object: 'process', property: 'env', message: 'Read the environment in a config.ts and pass it down.' };

export default tseslint.config(
  { ignores: ['dist/**', 'node_modules/**', 'api/generated/**', '.enc/**', '*.config.*', '.dependency-cruiser.cjs'] },
  ...tseslint.configs.recommended,
  {
    files: ['**/*.ts'],
    languageOptions: { parserOptions: { project: './tsconfig.json', tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      complexity: ['error', 15],
      'max-depth': ['error', 4],
      'max-params': ['error', 5],
      'max-lines': ['error', { max: 450, skipBlankLines: false }],
      'no-restricted-properties': ['error', ENVIRONMENT],
      '@typescript-eslint/no-restricted-imports': ['error', { name: 'node:http', allowTypeImports: true, message: 'Take it from api/http.ts, which says why.' }],
      'no-restricted-syntax': [
        'error',
        { selector: "CallExpression[callee.property.name=/^export(Key)?$/] Literal[value='jwk'], Identifier[name='asymmetricKeyDetails']", message: 'Node 20 can deadlock there on a key that it generated; see crypto/x25519.ts.' },
      ],
      eqeqeq: 'error',
    },
  },
  { files: ['chain/ledger/**', 'receipts/**'], ignores: ['**/testing/**'], rules: { 'no-restricted-properties': ['error', ENVIRONMENT, { object: 'JSON', property: 'parse', message: 'Take crypto/parseJson.ts, which says why.' }] } },
  { files: ['**/config.ts', '**/*.test.ts', 'e2e/**', 'bench/**'], rules: { 'no-restricted-properties': 'off' } },
  { files: ['**/*.test.ts', '**/testing/**', 'e2e/**', 'bench/**'], rules: { '@typescript-eslint/no-restricted-imports': 'off' } },
);
