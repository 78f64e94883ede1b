// SPDX-License-Identifier: GPL-2.0

package main

import (
	"fmt"
	"regexp"
	"strings"

	"google.golang.org/grpc/status"
)

const longestLine = 1500

// Long keys and values are padded with this letter.
var padding = regexp.MustCompile("x{20,}")

func showWhole(m message) string {
	return kindOf(m) + " " + padding.ReplaceAllStringFunc(fmt.Sprint(m),
		func(run string) string { return fmt.Sprintf("x{%d}", len(run)) })
}

func cut(text string) string {
	if len(text) > longestLine {
		return text[:longestLine] + "..."
	}
	return text
}

func show(m message) string { return cut(showWhole(m)) }

func showAnswer(answer message, err error) string {
	if err != nil {
		return describe(err)
	}
	return showWhole(answer)
}

// showBoth skips most of a long common beginning.
func showBoth(theirs, ours string) string {
	common := 0
	for common < min(len(theirs), len(ours)) && theirs[common] == ours[common] {
		common++
	}
	if skip := common - longestLine/3; skip > 0 {
		theirs, ours = "..."+theirs[skip:], "..."+ours[skip:]
	}
	return fmt.Sprintf("  etcd:    %s\n  ours:    %s", cut(theirs), cut(ours))
}

// describe returns an error's code and text.
func describe(err error) string {
	if err == nil {
		return "OK"
	}
	return status.Code(err).String() + ": " + status.Convert(err).Message()
}

func kindOf(m message) string {
	name := fmt.Sprintf("%T", m)
	return strings.TrimSuffix(name[strings.LastIndex(name, ".")+1:], "Request")
}
