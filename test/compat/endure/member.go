package main

import (
	"bufio"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// A member as the operating system and its metrics show it.
type member struct {
	Name     string
	Endpoint string
	DataDir  string
	PidFile  string // rewritten at each start
}

var metricsClient = http.Client{Timeout: callTimeout, Transport: &http.Transport{DisableKeepAlives: true}}

func (m member) metrics() (metrics, error) {
	response, err := metricsClient.Get("http://" + m.Endpoint + "/metrics")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("/metrics of %s: %s", m.Name, response.Status)
	}
	found := metrics{}
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		name, text, _ := strings.Cut(lines.Text(), " ")
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			found[name] = value
		}
	}
	return found, lines.Err()
}

// The sizes on disk are valid also with an error, which means that the member does not run.
func (m member) usage() (usage, error) {
	used := m.diskUsage()
	pid, err := os.ReadFile(m.PidFile)
	if err != nil {
		return used, err
	}
	process := filepath.Join("/proc", string(pid))
	status, err := os.ReadFile(filepath.Join(process, "status"))
	if err != nil {
		return used, err
	}
	_, kibibytes, _ := strings.Cut(string(status), "RssAnon:")
	if _, err := fmt.Sscan(kibibytes, &used.memory); err != nil {
		return used, fmt.Errorf("RssAnon of %s: %w", process, err)
	}
	used.memory /= 1024
	descriptors, err := os.ReadDir(filepath.Join(process, "fd"))
	for _, descriptor := range descriptors {
		// The link of a removed file ends in " (deleted)", so such a file counts.
		target, err := os.Readlink(filepath.Join(process, "fd", descriptor.Name()))
		if err == nil && !strings.HasSuffix(target, ".sst") && !strings.HasSuffix(target, ".wwlog") {
			used.descriptors++
		}
	}
	return used, err
}

// Files that vanish during the walk are left out.
func (m member) diskUsage() (used usage) {
	_ = fs.WalkDir(os.DirFS(m.DataDir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return nil
		}
		size := float64(info.Size()) / mib
		switch {
		case strings.HasPrefix(path, "store"):
			used.store += size
		case strings.HasPrefix(path, "log/"):
			used.log += size
		default:
			used.otherFiles += size
		}
		return nil
	})
	return used
}
