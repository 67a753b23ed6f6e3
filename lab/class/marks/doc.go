// Package marks turns submissions into marks, and keeps them in CSV files that teachers can edit.
//
// Each such file is a Table, and follows one rule: new results are merged into it, and a row that the teacher has
// edited stays as it is. A Layout describes its columns: List for a lesson, Grades for what is derived from that, and
// Course. Every view of the marks is derived from the merged table, and not from the new results.
package marks
