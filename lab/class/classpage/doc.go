// Package classpage draws the marks of a class as one web page: a row for each student, the first bets beside the
// answers, and the attacks that won beside theory.
package classpage
