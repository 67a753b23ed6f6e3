// Package marks turns submissions into a list of marks, and keeps that list in a CSV file that teachers can edit.
package marks
