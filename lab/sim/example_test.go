package sim_test

import (
	"context"
	"fmt"
	"log"

	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// A partition, simulated in virtual time and judged.
func ExamplePlay() {
	s, err := scenario.Parse(`
nodes ann ben cat dan
until 3m
at 10s cut ann ben | cat dan
at 70s heal
expect something 2 deep is undone
expect all agree`)
	if err != nil {
		log.Fatal(err)
	}
	result, err := sim.Play(context.Background().Err, s, sim.Run{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	for _, check := range result.Report.Checks {
		if check.Line > 0 { // omit the rules, which every run must keep
			fmt.Println(check.Verdict, check.Name)
		}
	}
	// Output:
	// pass fault: cut ann ben | cat dan
	// pass expect something 2 deep is undone
	// pass expect all agree
}
