// Package lesson defines the chapters of the lesson that the page teaches, and the work that a student hands in.
//
// A chapter has texts, a bet, and usually a scenario with a list of steps. Each step is one press of a button: it
// applies events, and lets time run until a condition holds. The page draws these runs, and `cairn lab mark` repeats
// them. Because a run depends only on the chapter, the student's number and the attempt, saved work contains no events.
//
// A Case varies a chapter. The page runs cases as experiments, for the dial after a result and for the closing
// question. Work.Results marks the closing questions.
package lesson
