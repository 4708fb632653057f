// Package tester stands in for the parts of the course's tester that a solution uses since 2025.
package tester

import "lab/whitewater/bridge"

type Persister = bridge.Persister

func MakePersister() *Persister { return bridge.MakePersister() }

// Annotations become prints.

func Annotate(tag, description, details string) {
	bridge.Do("note", bridge.Quote(tag+": "+description+" "+details))
}

func AnnotateInfo(description, details string)               { Annotate("Info", description, details) }
func AnnotateContinuous(tag, description, details string)    { Annotate(tag, description, details) }
func AnnotatePointColor(tag, description, details, _ string) { Annotate(tag, description, details) }
func AnnotateContinuousColor(tag, description, details, _ string) {
	Annotate(tag, description, details)
}
func AnnotateContinuousEnd(string) {}
func GetAnnotateTimestamp() int64  { return 0 }

func AnnotateInterval(tag string, _ int64, description, details string) {
	Annotate(tag, description, details)
}

func AnnotateIntervalColor(tag string, _ int64, description, details, _ string) {
	Annotate(tag, description, details)
}
