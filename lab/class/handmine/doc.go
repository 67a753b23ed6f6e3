// Package handmine lets a student mine a block and forge a chain with real proof of work: the first two chapters of the
// lesson.
//
// The blocks have real headers and signed payments, and simulated nodes check them with the rules of package chain.
// Only the target is easy: one hash in 4,096 meets it. A request contains everything that the student has done, so the
// page restores a chapter by repeating its last request, and `cairn lab mark` checks it in the same way.
package handmine
