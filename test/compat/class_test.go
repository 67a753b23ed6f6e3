//go:build unix

package compat_test

import (
	"fmt"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// Sam has always upgraded. Each student mines and pays, and sam's homework is compared with the teacher's chain.
func TestClassOfOldAndNewVersionsPaysAndAgrees(t *testing.T) {
	testenv.SkipIfShort(t)
	before, now := previousProgram(t), cairntest.Program(t)
	for name, programs := range map[string][2]string{"old teacher": {before, now}, "old classmate": {now, before}, "both": {before, before}} {
		t.Run(name, func(t *testing.T) {
			newUser := func(program string) user {
				u := user{T: t, program: program, home: t.TempDir()}
				t.Cleanup(func() { u.ask("node stop --all") })
				return u
			}
			playLesson(t, newUser(programs[0]), newUser(programs[1]), newUser(now))
		})
	}
}

func playLesson(t *testing.T, teacher, rosa, sam user) {
	const on = " --network class"
	port := testproc.FreePort(t)
	agree := func() {
		testproc.Until(t, "the class agrees", func() bool {
			tip := teacher.ask("rpc getbestblockhash" + on)
			return rosa.ask("rpc getbestblockhash"+on) == tip && sam.ask("rpc getbestblockhash"+on) == tip
		})
	}
	pay := func(payer user, payee, amount string) {
		testproc.Until(t, "the payer knows "+payee, func() bool {
			return strings.Contains(fmt.Sprint(payer.ask("rpc listclassmates"+on)), payee)
		})
		id := payer.ask("send " + payee + " " + amount + on).(map[string]any)["txid"]
		payer.ask("mine generate 2" + on)
		agree()
		teacher.ask(fmt.Sprint("wait ", id, " --confirmations 2 --nodes 3 --timeout 1m", on))
	}
	teacher.ask("network new class --premine 1000 --difficulty 2")
	teacher.ask("node start --name teacher --invite --listen 127.0.0.1:" + port + on + withFreePorts)
	for name, student := range map[string]user{"rosa": rosa, "sam": sam} {
		student.ask("node start --join 127.0.0.1:" + port + " --name " + name + " --listen 127.0.0.1:0" + withFreePorts)
	}
	teacher.ask("mine generate 4" + on)
	agree()
	pay(teacher, "peer:rosa", "20")
	pay(rosa, "peer:sam", "10")
	pay(sam, "peer:teacher", "5")

	sam.ask("peers off" + on)
	sam.ask("mine generate 3" + on)
	teacher.ask("mine generate 1" + on)
	testproc.Try(t, command(t, sam.home, sam.program, "peers", "on", "--network", "class")).Expect(t, 1, "undoes its block 11")
	teacher.ask("mine generate 5" + on)
	sam.ask("peers on" + on)
	agree()
}
