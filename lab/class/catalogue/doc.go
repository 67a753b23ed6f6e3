// Package catalogue contains the texts of the lesson as a gettext template, and reads their translations.
//
// The English text is the key. lesson.pot is extracted from the page's TypeScript, from the calls of package phrase,
// from the glossary and from the worksheet: `make lesson-text` writes it. es.po is the Spanish translation.
package catalogue
