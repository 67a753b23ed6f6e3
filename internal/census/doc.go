// Package census keeps one record for each other node: its last tip, its hash rate, and whether it is connected,
// silent, gone or dismissed. It decides which nodes a verdict must take into account.
//
// A node that has claimed a tip may be extending it even if it falls silent. So its record stays active until the node
// says goodbye, the user dismisses it, or this node has run for timeouts.Absence without it.
//
// Records are state, not events. They are saved, because a restart does not end a partition, and peers hand them over
// as signed reports when they connect. A newcomer thereby learns who is missing, and a returning node who has left.
//
// # Drivers
//
// Machine runs the protocol. Package daemon drives it in real time, and package lab/sim in virtual time. A driver must:
//
//   - call Restore at the start, Tick and Save every second, and Observe before it reads the census;
//   - report connections with Joined, Goodbye, SwitchingOff and Left, and signed claims with Attest;
//   - call SetLocal and CompareChains before Observe, if the user can have other nodes on the same computer;
//   - send each Request, call Retry if it fails, and answer those of peers with Handover;
//   - pass incoming reports to Screen, verify the signatures of the rest, and pass the valid ones to Accept;
//   - publish the reports that Tick, Accept and Withdraw return, and sign those on its own node.
//
// # Transitions
//
// A record begins as Forgotten. Only these events change its State; a dash means no change:
//
//		event                              | Active    | Gone      | Dismissed  | Forgotten
//		-----------------------------------+-----------+-----------+------------+----------
//		a new claim, heard or reported     | -         | Active    | Active (1) | Active
//		a farewell, heard or reported      | Gone      | -         | Gone       | Gone
//		Left, if the peer has not vanished | Forgotten | -         | -          | -
//		absent for timeouts.Absence (2)    | Forgotten | -         | -          | -
//		SetLocal, if its folder has gone   | Forgotten | -         | -          | -
//		Dismiss, if missing or stuck (3)   | Dismissed | Dismissed | -          | Dismissed
//		SetLocal, after a start, a new tip | -         | -         | Forgotten  | -
//
//	 1. A node that was dismissed while it was stuck must also be on our chain, at the height Rejoin or above.
//	    Rejoin is the height of our chain at the dismissal, or the lowest one at any of the node's claims since.
//	 2. This does not apply to a named peer. The time stands still while a named peer is missing, or the network is off.
//	    For a distant node, it also stands still while the path to it may be lost; see Census.isOutOfReach.
//	 3. Only a node that is taken into account can be dismissed. Unless it is Active, it is hidden, or has a Reason.
//
// A verdict takes every Active record into account, unless the disk shows that its node has stopped. Census.reason says
// for which nodes a wait also asks for the depth. The other fields of a record change as follows:
//
//	field   | set by                                   | cleared by
//	--------+------------------------------------------+-----------------------------------------
//	Distant | becoming Active without a connection, or | a claim while connected
//	        | a claim long after the last connection   |
//	Hearsay | a claim from a report                    | a claim that this node hears
//	Rejoin  | Dismiss of a stuck node                  | becoming Active
//	Resumed | Restore after a long, orderly shutdown,  | a claim that was not made long before it
//	        | or a first report that states a pause    |
//	Told    | a first report that states a pause       | a report without one, or as for Resumed
//	Off     | Left after SwitchingOff                  | a later claim, or Dismiss
//	WasIdle | `peers off` here, if its card states 0   | the same, if its card does not
//	cutOff  | `peers off`, here or on a relaying peer  | a later claim
//
// record.go defines a record, and census.go applies the events. room.go bounds the number of records. counts.go
// decides which nodes count, and members.go lists them for a verdict. local.go receives the folders of the user's other
// nodes. folders.go decides which of them would connect, rivals.go which could make this node give up blocks, and
// forks.go compares their blocks with this node's. exported.go converts the form in which other programs give them.
// card.go and report.go define what a node publishes, and merge.go what it believes.
// absence.go decides when a missing node is forgotten.
// isolation.go covers the time in which the user has switched the network off.
// workheight.go measures the work of another node's chain in blocks of this node's.
// outweighed.go finds heavier branches of other nodes that are still being downloaded.
package census
