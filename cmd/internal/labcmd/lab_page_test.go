package labcmd

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/catalogue"
	"cairn/test/testfile"
)

func TestLabPageWritesHTMLFileAndStaticSite(t *testing.T) {
	before := simulator
	t.Cleanup(func() { simulator = before })
	dir := t.TempDir()
	simulator = nil
	cmdtest.Run(t, "lab", "page", dir).Expect(t, 1, "make build")
	simulator = []byte("a program")
	cmdtest.Run(t, "lab", "page", dir, "partition", "--seed", "9007199254740993").Expect(t, 1, "seeds up to 9007199254740991")
	cmdtest.Run(t, "lab", "page", dir, "partition", "--seed", "9").Expect(t, 0, "network.html")
	for _, name := range []string{"network.html", "site/index.html"} {
		if page := testfile.Text(t, dir, name); !strings.Contains(page, `"seed":9`) || !strings.Contains(page, "Two truths") {
			t.Errorf("%s does not hold the scenario and its seed", name)
		}
	}
}

func TestLabPageEmbedsTranslationAsText(t *testing.T) {
	before := simulator
	t.Cleanup(func() { simulator = before })
	simulator = []byte("a program")
	dir := t.TempDir()
	cmdtest.Run(t, "lab", "page", dir).Expect(t, cmdutil.ExitOK, "network.html")
	if testfile.Text(t, dir, "lesson.pot") != string(catalogue.Template) {
		t.Fatal("lesson.pot is not the template")
	}

	// The teacher translates in the template itself.
	const markup = "</script><img src=x>"
	po := strings.NewReplacer(`"Language: \n"`, `"Language: he\n"`,
		"msgid \"Loading the lesson …\"\nmsgstr \"", "msgid \"Loading the lesson …\"\nmsgstr \""+markup,
		"msgid \"Name:\"\nmsgstr \"", "msgid \"Name:\"\nmsgstr \""+markup).Replace(string(catalogue.Template))
	saveIn(t, dir, "lesson.pot", po)
	got := cmdtest.Run(t, "lab", "page", dir, "--language", filepath.Join(dir, "lesson.pot"), "--json")
	got.Expect(t, cmdutil.ExitOK, `"translated": 2,`)
	if !strings.Contains(got.Err, "the others are shown in English") || testfile.Text(t, dir, "lesson.pot") != po {
		t.Errorf("the missing texts are not mentioned, or the translation was replaced:\n%s", got.Err)
	}
	for _, name := range []string{"network.html", "site/index.html", "worksheet.html"} {
		page := testfile.Text(t, dir, name)
		escaped := strings.Contains(page, "&lt;img src=x&gt;") && !strings.Contains(page, markup)
		if !escaped || !strings.Contains(page, `<html lang="he" dir="rtl">`) {
			t.Errorf("%s lacks the language or the escaped text, or contains its markup", name)
		}
	}

	saveIn(t, dir, "broken.po", "msgid \"\"\nmsgstr \"\"\n\"Language: de\n")
	cmdtest.Run(t, "lab", "page", dir, "--language", filepath.Join(dir, "broken.po")).Expect(t, cmdutil.ExitUsage, "broken.po: line 3: ")
	cmdtest.Run(t, "lab", "page", dir, "--language", "fr").Expect(t, cmdutil.ExitUsage, "use en, es, or a translated copy")
}

// A browser keeps the lesson's work for each port separately.
func TestLabPlayKeepsItsPortUnlessItIsTaken(t *testing.T) {
	before := simulator
	t.Cleanup(func() { simulator = before })
	simulator = []byte("a program")
	stopped, stop := context.WithCancel(t.Context())
	stop()
	play := func(flags ...string) cmdtest.Result {
		return cmdtest.RunContext(t, stopped, append([]string{"lab", "play", "--no-open"}, flags...)...)
	}
	const usual = "127.0.0.1:29420"
	other, err := net.Listen("tcp", usual)
	if err != nil {
		t.Skip(err)
	}
	aside, refused := play(), play("--listen", usual)
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(aside.Out, "http://127.0.0.1:") || !strings.Contains(aside.Err, "work that the browser has saved") {
		t.Errorf("while the port is taken: %+v", aside)
	}
	if refused.Out != "" || !strings.Contains(refused.Err, "choose another port") {
		t.Errorf("with --listen: %+v", refused)
	}
	for range 2 {
		if got := play(); got.Out != "http://"+usual+"/\n" {
			t.Errorf("while the port is free: %+v", got)
		}
	}
}
