// Package exercise contains exercises about consensus, and marks solutions to them.
//
// An exercise is a scenario in which the student applies events or answers questions. Each student gets a different
// instance: the roles of the nodes and the times at which blocks are found depend on the student's name. A solution
// contains the student's events and answers. Mark repeats the run with these events and checks it, so a student
// cannot forge a result. The web page, `cairn lab mark` and the manual all use the exercises in All.
//
// A link must keep its mark in every later version. It therefore names the revision of its exercise, and a revision
// never changes. The simulator does change, and is not part of a revision: the tests repeat recorded links of every
// revision, and fail if a change alters one of their marks. They cannot cover every link, so Grade also compares its
// result with the page's, and reports that the link cannot be checked if they differ.
package exercise
