package lab_test

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/rpc"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var classFlag = flag.Int("class", 24, "with -netns, the number of computers in the class that pays by name; at least 7")

// laptop is one person's computer. Its fields balance and id are the test's own books.
type laptop struct {
	*labtest.Host
	t       *testing.T
	name    string
	home    string
	program string
	network string // value of CAIRN_NETWORK

	id      string
	balance chain.Amount
}

// newLaptop returns a computer whose owner has followed the README, and has left the miner on dev running.
func newLaptop(t *testing.T, on *labtest.Host, name, program string) *laptop {
	l := &laptop{Host: on, t: t, name: name, home: t.TempDir(), program: program}
	t.Cleanup(func() {
		l.network = ""
		l.run("node", "stop", "--all")
	})
	l.run("node", "start", "--mine", "--hashrate", "1k")
	return l
}

func (l *laptop) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	c := testproc.Command(ctx, l.home, l.program, args...)
	if l.network != "" {
		c.Env = append(c.Env, "CAIRN_NETWORK="+l.network)
	}
	return l.Output(c)
}

func (l *laptop) run(args ...string) string {
	l.t.Helper()
	out, err := l.try(args...)
	if err != nil {
		l.t.Fatalf("%s: %v", l.name, err)
	}
	return out
}

var invitation = regexp.MustCompile(`cairn (node start --join \S+ --name) NAME`)

// join types the command in the inviter's start message, and returns this node's own start message.
func (l *laptop) join(message string, flags ...string) string {
	l.t.Helper()
	found := invitation.FindStringSubmatch(message)
	if found == nil {
		l.t.Fatalf("no invitation in:\n%s", message)
	}
	message = l.run(slices.Concat(strings.Fields(found[1]), []string{l.name}, flags)...)
	l.network = "class"
	l.id = l.status().ID
	return message
}

func (l *laptop) status() rpc.Status {
	return testproc.Decode[rpc.Status](l.t, l.run("rpc", "getstatus"))
}

// refuses fails the test unless a payment is refused with all these texts.
func (l *laptop) refuses(word string, texts ...string) {
	l.t.Helper()
	_, err := l.try("send", word, "1")
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			l.t.Errorf("%s pays %s: want an error with %q, got %v", l.name, word, text, err)
		}
	}
}

type sent struct {
	Fee     rpc.Amount
	LeftOut []struct{ Name, Why string } `json:"left_out"`
}

// pay sends whole coins, and enters in the books that each recipient gets them, and the miner the fee.
func (l *laptop) pay(word string, coins int, miner *laptop, recipients ...*laptop) sent {
	l.t.Helper()
	s := testproc.Decode[sent](l.t, l.run("send", word, fmt.Sprint(coins), "--json"))
	for _, to := range recipients {
		l.balance -= chain.Amount(coins) * chain.CRN
		to.balance += chain.Amount(coins) * chain.CRN
	}
	l.balance -= chain.Amount(s.Fee)
	miner.balance += chain.Amount(s.Fee)
	return s
}

// awaitBalance waits until the wallet's confirmed coins equal the books.
func (l *laptop) awaitBalance() {
	l.t.Helper()
	testproc.Until(l.t, fmt.Sprintf("%s has %v CRN", l.name, l.balance), func() bool {
		total := testproc.Decode[struct{ Total rpc.Amount }](l.t, l.run("wallet", "balance", "--json")).Total
		return chain.Amount(total) == l.balance && l.status().Pool.Count == 0 // in this order, because the total includes the mempool
	})
}

// awaitClass waits until `cairn peers` lists the offers of all these nodes.
func (l *laptop) awaitClass(class []*laptop) {
	l.t.Helper()
	testproc.Until(l.t, l.name+" knows the class", func() bool {
		_, table, _ := strings.Cut(l.run("peers"), "PAY AS")
		table, _, _ = strings.Cut(table, "\n\n")
		return !slices.ContainsFunc(class, func(other *laptop) bool { return !strings.Contains(table, other.idTail()) })
	})
}

func (l *laptop) idTail() string { return l.id[len(l.id)-8:] }

// classroom is a teacher, who is the only miner of the class's network, and the students who can be paid.
type classroom struct {
	t        *testing.T
	hosts    []*labtest.Host
	unused   int // index of the next computer
	teacher  *laptop
	message  string // the teacher's start message
	students []*laptop
}

const premine = 1000

func newClassroom(t *testing.T) *classroom {
	needNamespaces(t)
	c := &classroom{t: t, hosts: labtest.NewLAN(t, labtest.PrivateSubnet, *classFlag)}
	c.teacher = c.open("teacher")
	c.teacher.run("network", "new", "class", "--prefix", "class", "--spacing", "2", "--difficulty", "20k", "--premine", fmt.Sprint(premine))
	c.teacher.network, c.teacher.balance = "class", premine*chain.CRN
	c.message = c.teacher.run("node", "start", "--name", "teacher", "--mine", "--hashrate", "10k", "--invite")
	return c
}

func (c *classroom) open(name string) *laptop {
	c.unused++
	return newLaptop(c.t, c.hosts[c.unused-1], name, cairntest.Program(c.t))
}

func (c *classroom) newStudent(name string) *laptop {
	l := c.open(name)
	c.students = append(c.students, l)
	return l
}

// seatBehind adds a student who can reach only one other, who invites.
func (c *classroom) seatBehind(name string, inviter *laptop, message string) {
	l := c.newStudent(name)
	others := slices.DeleteFunc(slices.Clone(c.hosts), func(h *labtest.Host) bool { return h == l.Host || h == inviter.Host })
	l.Filter(others, "meta l4proto { tcp, udp } drop")
	l.join(message)
}

// payAll lets the teacher pay the class.
func (c *classroom) payAll() {
	c.teacher.awaitClass(c.students)
	left := c.teacher.pay("peer:all", 20, c.teacher, c.students...).LeftOut
	if len(left) > 0 {
		c.t.Errorf("left out: %v", left)
	}
}

// checkTeacher stops the miner, and compares the teacher's balance with the books and the rewards.
func (c *classroom) checkTeacher() {
	c.teacher.run("mine", "stop")
	p, err := chain.ParseParams([]byte(testfile.Text(c.t, filepath.Join(c.teacher.home, ".cairn", "class", "network.json"))))
	if err != nil {
		c.t.Fatal(err)
	}
	for height := range c.teacher.status().Height {
		c.teacher.balance += p.Subsidy(height + 1)
	}
	c.teacher.awaitBalance()
}

// Nobody types an address. One student is late, one reaches only a neighbour, and two are called sam.
func TestClassInNetworkNamespacesPaysByName(t *testing.T) {
	c := newClassroom(t)
	rosa := c.newStudent("rosa")
	c.seatBehind("hidden", rosa, rosa.join(c.message, "--invite"))
	c.newStudent("sam").join(c.message)
	if message := c.newStudent("sam").join(c.message); !strings.Contains(message, "--name") {
		t.Errorf("the second sam is not told how to change the name:\n%s", message)
	}
	for c.unused < len(c.hosts)-1 {
		c.newStudent(fmt.Sprint("student", c.unused)).join(c.message)
	}
	c.payAll()
	late := c.newStudent("late")
	late.join(c.message)
	c.teacher.awaitClass(c.students)
	c.teacher.pay("peer:late", 20, c.teacher, late)
	for _, l := range c.students {
		l.awaitBalance()
		l.awaitClass(c.students)
	}
	for i, l := range c.students {
		next := c.students[(i+1)%len(c.students)]
		word := "peer:" + next.name
		if next.name == "sam" {
			l.refuses(word, "fits 2 nodes", next.idTail())
			word = "peer:" + next.idTail()
		}
		l.pay(word, 1+i%7, c.teacher, next)
	}
	for _, l := range c.students {
		l.awaitBalance()
	}
	c.checkTeacher()
}
