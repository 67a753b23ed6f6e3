// Package marks turns submissions into marks, and keeps them in CSV files that teachers can edit.
//
// Each such file is a Table, and follows one rule: new results are merged into it, and a row that the teacher has
// edited stays as it is. A Layout describes its columns: List for a lesson, Grades for what is derived from that, and
// Course. Every view of the marks is derived from the merged table, and not from the new results.
//
// An unedited row goes when its source goes: a row of Grades with the student's rows in the List, and a row about an
// unusable file with that file. A mark outlives its file, because the table may be its only record.
//
// No student, grade or edit is dropped silently: the Report of a merge, or a note of the student, names it.
package marks
