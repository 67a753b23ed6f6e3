package cli_test

import (
	"context"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/internal/testproc"
)

// loopbackCode returns the join code of a regtest node at a port on loopback, for which --invite prints none.
func loopbackCode(port string) string {
	const digits, prime = "0123456789ABCDEFGHJKMNPQRSTVWXYZ", 1021
	number, _ := strconv.ParseUint(port, 10, 16)
	number |= uint64(chain.Regtest().GenesisID()[0])<<48 | 0x7f000001<<16
	check := (prime - number%prime*1024%prime) % prime
	code := []byte{digits[check/32], digits[check%32]}
	for ; len(code) < 14; number /= 32 {
		code = append([]byte{digits[number%32]}, code...)
	}
	return string(code)
}

func TestJoinAsksBeforeReplacingTheInvitersChain(t *testing.T) {
	student, teacher, port := newSlowUser(t, "starts four nodes"), newUser(t), testproc.FreePort(t)
	on := func(args ...string) []string { return append(args, "--network", "regtest") }
	for _, u := range []*user{student, teacher} {
		t.Cleanup(func() { u.run("node", "stop", "--all") })
	}
	teacher.run(on("node", "start", "--listen", port, "--rpc", "0")...)
	class := teacher.run(on("mine", "generate", "1")...)
	student.run(on("node", "start", "--listen", "0", "--rpc", "0")...)
	student.run(on("mine", "generate", "3")...)
	student.run(on("node", "stop")...)
	join := func(answer, newNode string, code int) {
		args := on("node", "start", "--join", loopbackCode(port), "--listen", "0", "--rpc", "0")
		term, p := student.terminal(student.command(context.Background(), args...))
		term.sees("Replace the inviter's chain? [y/N]", 1)
		term.sees("`cairn node start "+newNode+" --join "+loopbackCode(port)+"`", 1)
		term.press(answer)
		expectExit(t, p, code)
	}

	join("\n", "class", 1)
	student.run("node", "start", "class", "--join", loopbackCode(port), "--listen", "0", "--rpc", "0")
	student.until("the new node has the class's chain", func() bool {
		return student.try("rpc", "getblockhash", "1", "--node", "class").Out == class
	})

	join("y\n", "class2", 0)
	teacher.until("the student's chain has replaced the class's", func() bool { return teacher.run(on("rpc", "getblockcount")...) == "3\n" })
}
