import js from '@eslint/js'
import { createTypeScriptImportResolver } from 'eslint-import-resolver-typescript'
import { importX } from 'eslint-plugin-import-x'
import reactHooks from 'eslint-plugin-react-hooks'
import { defineConfig } from 'eslint/config'
import typescript from 'typescript-eslint'

const logic = ['src/sources', 'src/sim', 'src/model', 'src/text']
const ui = ['src/hooks', 'src/components', 'src/lesson', 'src/pages']

export default defineConfig(
  {
    files: ['src/public/*.js'],
    languageOptions: {
      ecmaVersion: 5,
      sourceType: 'script',
      globals: { addEventListener: false, document: false, location: false, window: false },
    },
  },
  js.configs.recommended,
  typescript.configs.recommended,
  {
    files: ['**/*.{ts,tsx}'],
    plugins: { 'import-x': importX, 'react-hooks': reactHooks },
    settings: {
      'import-x/extensions': ['.ts', '.tsx'],
      'import-x/resolver-next': [createTypeScriptImportResolver()],
    },
    rules: {
      'import-x/no-cycle': ['error', { ignoreExternal: true }],
      'import-x/no-restricted-paths': ['error', { zones: [{ target: logic, from: ui }] }],
      'max-lines-per-function': ['error', 60],
      'react-hooks/exhaustive-deps': 'error',
      'react-hooks/rules-of-hooks': 'error',
    },
  },
  {
    files: ['test/**/*.ts'],
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector: 'Property[key.name=/^(skip|todo)$/], MemberExpression[property.name=/^(skip|todo)$/]',
          message: 'No test may skip itself: make it run, or delete it.',
        },
      ],
    },
  },
)
