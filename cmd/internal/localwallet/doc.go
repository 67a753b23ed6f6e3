// Package localwallet opens the user's wallet for a command, and finds its network, its coins and its own address. It
// also says which coins and rewards are too small to be worth spending.
package localwallet
