package tui

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/rpc"
)

const (
	screenEvery = 500 * time.Millisecond // time between two polls of nodes that do not report events
	screenClock = time.Second            // time between two polls of nodes that report events; these polls only update ages and hash rates
	pollTimeout = 10 * time.Second
)

// Indexes of those panels that can have the focus.
const (
	matrixPanel = iota
	nodesPanel
	eventsPanel
	panels
)

// Pages of the screen.
const (
	mainPage = iota
	txPage
	helpPage
)

// screen contains the complete state of the live screen. Only the event loop of Bubble Tea accesses it.
type screen struct {
	ctx     context.Context
	source  sceneSource
	updates *cmdutil.EventWaiter       // wakes the screen when a node reports an event; nil if the nodes report none
	rest    time.Duration              // minimum pause after a poll
	until   condition                  // closes the screen
	title   string                     // text after the program's name in the heading
	link    string                     // link to a web page that shows the same; "" if there is none
	pay     func() tea.Msg             // makes a payment in the lab; nil outside a lab
	do      func(event string) tea.Msg // applies an event to the lab; nil outside a lab

	width, height int
	now           *scene       // result of the last successful poll; nil before the first one
	wanted        []chain.Hash // ids of transactions that the user has sent, but that the screen does not show yet
	requested     int          // number of ids that the current poll requests; these are the first ones in wanted
	lastError     string       // error of the last poll; "" if it succeeded
	since         time.Time
	note          string // message about the user's last action
	paused        bool
	looking       bool
	lookTime      time.Duration // how long the last poll took
	ticket        int           // number of the latest tick; all earlier ones are ignored
	events        []event       // entries of the event log, newest first
	tracks        map[chain.Hash]*depthLog

	page, focus, column, cursor int
	scroll                      [panels]int
	pageScroll                  int
}

type (
	lookedMsg struct {
		scene *scene
		err   error
		at    time.Time
		took  time.Duration
	}
	tickMsg int
	paidMsg struct {
		id  chain.Hash
		err error
	}
	didMsg struct{ err error }
)

// Init implements tea.Model. It starts the first poll.
func (s *screen) Init() tea.Cmd { return s.pollNow() }

// pollNow returns a command that polls the nodes. If a poll is already running, pollNow returns nil.
func (s *screen) pollNow() tea.Cmd {
	if s.looking {
		return nil
	}
	s.looking = true
	s.requested = len(s.wanted)
	also := slices.Clone(s.wanted)
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(s.ctx, pollTimeout)
		defer cancel()
		began := time.Now()
		scene, err := s.source.next(ctx, also)
		return lookedMsg{scene, err, time.Now(), time.Since(began)}
	}
}

// schedulePoll returns a command that triggers the next poll, after an event or when the polling interval is over. If
// schedulePoll is called again, the earlier command has no effect.
func (s *screen) schedulePoll() tea.Cmd {
	s.ticket++
	mine := tickMsg(s.ticket)
	// Wait at least as long as the last poll took. Otherwise, the events of many nodes would trigger polls without a
	// pause.
	rest := max(s.lookTime, s.rest)
	return func() tea.Msg {
		cmdutil.Sleep(s.ctx, rest)
		s.updates.Wait(s.ctx, screenEvery, screenClock)
		return mine
	}
}

// Update implements tea.Model. It handles keys, ticks and the results of polls.
func (s *screen) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch m := msg.(type) {
	case tea.WindowSizeMsg:
		s.width, s.height = m.Width, m.Height
	case lookedMsg:
		return s, s.handlePollResult(m)
	case tickMsg:
		if int(m) == s.ticket && !s.paused {
			return s, s.pollNow()
		}
	case paidMsg:
		s.noteOutcome(m.err)
		if m.err == nil {
			s.wanted = append(s.wanted, m.id)
		}
	case didMsg:
		s.noteOutcome(m.err)
		return s, s.pollNow()
	case tea.KeyPressMsg:
		return s, s.handleKey(m.String())
	}
	return s, nil
}

// handlePollResult handles the result of a poll, and schedules the next one.
func (s *screen) handlePollResult(m lookedMsg) tea.Cmd {
	s.looking, s.lookTime = false, m.took
	if m.err != nil {
		s.handlePollError(m)
	} else {
		s.setSceneAndLogChanges(m.scene)
	}
	if s.until.recordPollAndCheckDone(m.scene.txVerdictFacts(), m.err) {
		return tea.Quit
	}
	if s.paused {
		return nil
	}
	return s.schedulePoll()
}

// handlePollError handles a failed poll. The screen continues to show the previous scene.
func (s *screen) handlePollError(m lookedMsg) {
	if s.lastError == "" {
		s.since = m.at
		s.logEvents(event{m.at, badStyle, "the node does not answer"})
	}
	s.lastError = rpc.Clean(m.err.Error())
	if since := m.at.Sub(s.since); since >= time.Second {
		s.lastError = "for " + cmdutil.FormatDuration(since) + ": " + s.lastError
	}
}

// setSceneAndLogChanges displays a new scene. For each difference from the previous scene, it adds an entry to the
// event log.
func (s *screen) setSceneAndLogChanges(now *scene) {
	if s.lastError != "" {
		s.lastError = ""
		s.logEvents(event{now.At, goodStyle, "the node answers again"})
	}
	s.wanted, s.requested = s.wanted[s.requested:], 0
	before, picked := s.now, s.selectedTx()
	s.now = now
	if before != nil {
		s.logEvents(eventsBetween(before, now)...)
	}
	s.recordDepths(now)
	stays := s.cursor > 0 || s.page == txPage // whether the cursor follows its transaction to another row; if not, it stays on the first row
	s.cursor = max(0, min(s.cursor, len(now.Txs)-1))
	for i := range now.Txs {
		if stays && picked != nil && now.Txs[i].ID == picked.ID {
			s.cursor = i
		}
	}
}

// selectedTx returns the transaction at the cursor, or nil if there is none.
func (s *screen) selectedTx() *sceneTx {
	if s.now == nil || s.cursor >= len(s.now.Txs) {
		return nil
	}
	return &s.now.Txs[s.cursor]
}

// recordDepths records how deep each transaction is on all nodes. When a transaction first reaches certain depths, it
// adds an entry to the event log.
func (s *screen) recordDepths(now *scene) {
	tracks := map[chain.Hash]*depthLog{}
	for i := range now.Txs {
		tx := &now.Txs[i]
		t := s.tracks[tx.ID]
		if t == nil {
			t = &depthLog{Since: now.At}
			t.record(tx, now.At) // the transaction reached these depths before the screen showed it, so the times are unknown
			for d := range t.Reached {
				if t.Reached[d] != nil {
					t.Reached[d] = &depthReached{}
				}
			}
		} else if d, is := t.record(tx, now.At); is {
			s.logEvents(event{now.At, goodStyle, "tx " + cmdutil.Short(tx.ID) + ": " + t.Reached[d].describe(d)})
		}
		tracks[tx.ID] = t
	}
	s.tracks = tracks
}

func (s *screen) logEvents(list ...event) {
	for _, e := range list {
		s.events = append([]event{e}, s.events...)
	}
	s.events = s.events[:min(len(s.events), maxEvents)]
}

// noteOutcome shows the error of the user's last action, or clears the note if the action succeeded.
func (s *screen) noteOutcome(err error) {
	s.note = ""
	if err != nil {
		s.note = rpc.Clean(err.Error())
	}
}

func (s *screen) handleKey(k string) tea.Cmd {
	switch k {
	case "q", "ctrl+c":
		return tea.Quit
	case "ctrl+z":
		return tea.Suspend
	case "esc":
		if s.page == mainPage {
			return tea.Quit
		}
		s.togglePage(mainPage)
	case "?":
		s.togglePage(helpPage)
	case "enter":
		s.togglePage(txPage)
	case "p", "space":
		return s.handlePauseOrPayKey(k)
	case "c":
		if event := s.partitionToggleEvent(); event != "" {
			s.note = event + " …"
			return func() tea.Msg { return s.do(event) }
		}
	default:
		s.handleNavigationKey(k)
	}
	return nil
}

// togglePage shows the given page. If the screen already shows it, togglePage returns to the main page.
func (s *screen) togglePage(page int) {
	if s.page == page || page == txPage && s.selectedTx() == nil {
		page = mainPage
	}
	s.page, s.pageScroll = page, 0
}

func (s *screen) handlePauseOrPayKey(k string) tea.Cmd {
	if k == "p" && s.pay != nil {
		s.note = "paying …"
		return s.pay
	}
	if s.paused = !s.paused; s.paused {
		return nil
	}
	return s.pollNow()
}

// partitionToggleEvent returns the lab event that the user triggers with the key c. The event cuts off the selected
// node or, if that node is already cut off, heals all cuts. Outside a lab, partitionToggleEvent returns "".
func (s *screen) partitionToggleEvent() string {
	if s.do == nil || s.now == nil {
		return ""
	}
	n := &s.now.Nodes[min(s.scroll[nodesPanel], len(s.now.Nodes)-1)] // the selected guest may have left
	if i := slices.IndexFunc(s.now.Nodes, func(peer sceneNode) bool { return peer.Name == n.Via }); i >= 0 {
		n = &s.now.Nodes[i] // the lab can cut off a guest only together with its peer
	}
	if strings.HasPrefix(n.Away, labview.CutOff) {
		return "heal"
	}
	return "cut " + n.Name
}

// selectNode selects a node of the lab, given the number of its row as text. The first row has the number 1.
func (s *screen) selectNode(place string) {
	if n, err := strconv.Atoi(place); err == nil && s.do != nil && s.now != nil && n >= 1 && n <= len(s.now.Nodes) {
		s.scroll[nodesPanel] = n - 1
	}
}

// handleNavigationKey handles the keys that scroll or move the focus.
func (s *screen) handleNavigationKey(k string) {
	by := 0
	switch k {
	case "up", "k":
		by = -1
	case "down", "j":
		by = 1
	case "pgup":
		by = -10
	case "pgdown":
		by = 10
	case "home", "g":
		by = -maxEvents
	case "end", "G":
		by = maxEvents
	case "left", "h":
		s.column = max(0, s.column-1)
	case "right", "l":
		s.column = min(s.column+1, s.countNodeColumns()-1)
	case "tab":
		s.focus = (s.focus + 1) % panels
	case "shift+tab":
		s.focus = (s.focus + panels - 1) % panels
	default:
		s.selectNode(k)
	}
	s.scrollBy(by)
}

// scrollBy scrolls the current page. On the main page, it scrolls the panel that has the focus.
func (s *screen) scrollBy(by int) {
	switch {
	case by == 0 || s.now == nil:
	case s.page != mainPage:
		s.pageScroll = max(0, min(s.pageScroll+by, len(s.pageLines())-1))
	case s.focus == matrixPanel:
		s.cursor = max(0, min(s.cursor+by, len(s.now.Txs)-1))
	case s.focus == nodesPanel:
		s.scroll[nodesPanel] = max(0, min(s.scroll[nodesPanel]+by, len(s.now.Nodes)-1))
	default:
		s.scroll[eventsPanel] = max(0, min(s.scroll[eventsPanel]+by, len(s.events)-1))
	}
}

// countNodeColumns returns the number of nodes in the matrix. If there is not enough space for all of their columns,
// the user can scroll through them.
func (s *screen) countNodeColumns() int {
	if s.now == nil {
		return 1
	}
	return max(1, len(s.now.Nodes))
}

// View implements tea.Model. It draws the screen.
func (s *screen) View() tea.View {
	v := tea.NewView(cmdutil.ScreenForLocale(s.render()))
	v.AltScreen = true
	v.WindowTitle = "cairn " + s.title
	return v
}

// live shows the screen until the user presses q, or until all transactions have the depth that --until sets.
func live(ctx context.Context, s *screen, options ...tea.ProgramOption) error {
	s.ctx = ctx
	// signals cancel ctx, so Bubble Tea must not handle them itself
	options = append(options, tea.WithContext(ctx), tea.WithoutSignalHandler())
	ended := make(chan error, 1)
	go func() {
		_, err := tea.NewProgram(s, options...).Run()
		ended <- err
	}()
	var err error
	select {
	case err = <-ended:
	case <-ctx.Done():
		select {
		case <-ended:
		case <-time.After(cmdutil.LastWrite): // Bubble Tea cannot write to the terminal, for example because the user has paused it
			return s.until.undecidedError() // the event loop may still be running
		}
	}
	if ctx.Err() != nil {
		err = nil // the caller reports why the context was cancelled
	}
	return s.until.exitError(err)
}
