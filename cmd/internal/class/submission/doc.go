// Package submission finds the links to lessons and exercises, and the programs, in the files that students hand in.
//
// A submission is a file in a folder, a member of a ZIP archive, or a message in a mailbox. Each has its own path and
// its own errors, so one damaged submission never affects another. The parts of an office document and the attachments
// of an e-mail belong to the submission that contains them.
//
// folder.go walks through the folder, container.go opens archives and e-mails, text.go extracts the text of other
// files, and link.go finds and decodes the links in a text. class.go unpacks programs, and platform.go reads the names
// that learning platforms give to files.
package submission
