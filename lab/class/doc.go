// Package class groups what a teacher gives to a class, and the marking of the work that students hand in. It has no
// code of its own.
//
// # Parts
//
//	lesson      the chapters of the lesson: texts, scenarios, steps and closing questions; the work that a student
//	            hands in
//	handmine    the chapters in which a student mines and forges blocks with real proof of work
//	exercise    exercises for students, and their marking
//	catalogue   the template of the lesson's texts, the Spanish translation, and the reader of PO files
//	course      tests the nodes that students write, stage by stage
//	proctree    ends such a program together with all processes that it has started
//	submission  finds the links and programs in the files that students hand in
//	marks       marks lessons and links; the tables of marks of the lesson and the course, in CSV files that
//	            teachers can edit
//	classpage   class.html: the marks, bets and attacks of a class
package class
