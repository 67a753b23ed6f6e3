// Package nemesis tests real nodes under real faults, in the manner of Jepsen: `make nemesis`.
//
// A seed draws a plan: a network of three to five nodes, or of 13 for every tenth seed, each in its own network
// namespace, and rounds of faults that come from the kernel and from signals. Nodes also quit, vanish, get stuck, and
// join during a split. Meanwhile, clients pay, spend twice, bump and cancel, and ask the user's commands about
// payments, blocks and balances. After each round, the faults are repaired, and a block of every node must reach all
// others. The test uses only the program's command line and RPC.
//
// All that happens is recorded in a history, which a pure function checks:
//
//   - What a command called safe is on the final chain, and what it ruled out is not. See claimsOf for the answers
//     that count as claims.
//   - A command that waited for all nodes succeeded only if each peer of its node had reached the depth. Where nodes
//     run their own miners, it may do without a peer during a fault. If its outcome is final, it claims only that.
//   - A balance without a warning contains all confirmed payments.
//   - The nodes agreed after each repair, none crashed, finality resumed, and no validator was convicted.
//   - After each calm, every node confirmed a new block with a risk, even if a node was still absent. The user
//     dismisses only a node that is stuck, or that has vanished with an unknown hash rate.
//   - In the end, all nodes have the same coins.
//
// The seeds b1, b2, … start a shop's waits, and its polls of deposits and history, before a new node links it to the
// payer's group. Only the payer knows that a miner is missing, whose chain later undoes the payment. The same rules
// apply.
//
// The seeds u1, u2, … do what a user does instead, through the commands, with two or three nodes on one computer that
// choose their own ports: `peers off`, start and stop mining, change the limit, restart in any order, recreate a data
// directory, stop the peers before `peers off`, leave a fork alone, stop the middle of a line, ban a peer, and give a
// wrong --peer or none. After each episode, the user pays and waits on every node. Further rules apply:
//
//   - A restarted node has the same port.
//   - A cause that `wait` or `status` names is true, by what the test has done to the nodes (see scene.bearsOut). A
//     wait that times out without a miner, or with a very slow one, names a cause.
//   - The test types the first command that a wait prints, whatever it is. The command succeeds, a later wait ends, and
//     no verdict turns out false. If the cure has no command, the test starts or reconnects the absent node, as the
//     sentence says, or dismisses it if it cannot be mining.
//
// The seeds n1, n2, … use named nodes in one home directory: up to four that fork, on regtest or on a named network
// that may have a validator, others on further networks, and students who join a teacher on a second computer. The
// shell selects a network, a node, an empty folder or nothing. The user starts, stops, resets, deletes and reindexes
// nodes in any order, and kills them, also just after mining. The user makes backups
// and a test's copies, which stay, names one node as another's --peer, bans and dismisses nodes, switches them off,
// invalidates blocks, mines, pays and waits. The class's nodes are killed, cut and reset too, and pay peer:NAME and
// peer:all, also from a shell that selects another node. Commands are repeated, and get empty arguments. Each setting
// comes from a flag, a variable or the config file.
//
// Each of these seeds ends in a market: a shop and three other nodes, each on its own computer, in a mesh or a line.
// The market has several miners, or one validator, or four. The shop pays while a split or the users' bans cut off
// some nodes, one of which mines. It also waits again for a payment once its disk is nearly full, and a peer has
// usually undone that payment. These waits last until the missing nodes are silent. No limit of the manual applies
// there, so nothing excuses a loss. A market without validators ends with real miners. The stronger one pauses, for any
// of the reasons for which a node can, and resumes shortly before she is cut off. The shop then pays, mines and waits.
//
// Waits are judged by their outcome. After most of them comes a reunion: the user starts and reconnects the network's
// nodes, without mining and without a new --peer. If no node has a block that the payer lacks, the outcome is known
// without one.
//
//   - A confirmed payment stands after the reunion. Only a dismissal that still holds, or a limit that the manual
//     states, excuses a loss. See history.excuse.
//   - A timeout was needless if its payment stands. These are counted, each with the doubt that explains it. A wait
//     must end if there is no doubt, as when all absent nodes have stopped cleanly with less work. See history.doubt.
//   - The first cure is not to mine if a stopped node's chain then replaces those blocks.
//
// The other rules rest on what the test has done and seen, and use none of Cairn's code for selecting nodes:
//
//   - A command deletes only what its words and its environment name together, and does delete that if it has stopped.
//   - Every suggested command parses, and reaches the node and network that its message is about.
//   - A first cure succeeds as pasted, and removes its cause. It creates no node if the user has one. If it deletes
//     files, or starts a node whose chain undoes blocks, its message has said so.
//   - A node mines, invites and connects as its settings say, wherever they come from. Its start does not warn of a
//     heavier chain whose blocks it then fetches from a running peer.
//   - A confirmed payment to a name, such as ben, peer:rosa or peer:all, appears in the balance of each payee.
//
// The seeds t1, t2, … play a term of three weeks, with a laptop for the teacher, a student and a classmate. A third of
// the classes have one validator. In class and at home, the student starts nodes, restarts them with other flags,
// mines, generates blocks, switches the network off, runs a second node or smallnode, crashes, and closes the lid. She
// returns before or after the teacher, who may have a new address, and may start before her link is up. She pastes
// every command that she has read, at once or later. She may reset her chain, but answers no other question.
//
//   - Each payment of the teacher stays in its block, once it is eight blocks deep, or final if there is a validator.
//   - In each lesson, the student's first node gets the teacher's chain by the commands that Cairn prints.
//   - If her miner pauses at home, those commands lead to a block on another network.
//
// Without a validator, more work wins. So the teacher leaves last, the classmate never mines, and the teacher matches
// the blocks that the student finds before her nodes notice that the class is gone.
//
// A seed determines the plan and the clients' choices, but not the timing of real processes. So a failure may need
// several runs of its seed to appear again.
package nemesis
