// Package submission finds the links to lessons and exercises, and the programs, in the files that students hand in.
//
// A submission is a file in a folder, a member of a ZIP archive, or a message in a mailbox. Each has its own path and
// its own errors, so one damaged submission never affects another. The parts of an office document and the attachments
// of an e-mail belong to the submission that contains them.
//
// A learning platform puts the student's account into the name of each file:
//
//   - Moodle writes a name and an id, as in "Ada Lovelace_4711_assignsubmission_file_". The id differs between
//     assignments. Package marks still gives two such files to one student if they agree in that name and the lesson's
//     random number, and the typed name is a part of that name.
//   - Canvas writes a name, the account and a file id. A name such as "group_1_2026_autumn" looks similar, but 2026 is
//     taken for a year, so the typed name counts.
//   - Blackboard writes the assignment's title, an underscore and the account.
//
// folder.go walks through the folder, container.go opens archives and e-mails, text.go extracts the text of other
// files, and link.go finds and decodes the links in a text. class.go unpacks programs, and platform.go reads the names
// that learning platforms give to files.
package submission
