package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// For the metrics of a member whose files nobody has touched.
func checkNoDamage(now metrics) error {
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if strings.HasPrefix(name, "whitewater_damage_") && now[name] > 0 {
			return fmt.Errorf("false alarm: %s is %.0f", name, now[name])
		}
	}
	return nil
}

func (p *phase) checkNoAlarm(root *client) {
	response := call(p, "alarm list", func(ctx context.Context) (*clientv3.AlarmResponse, error) { return root.AlarmList(ctx) })
	for _, alarm := range response.Alarms {
		p.report(fmt.Errorf("false alarm: %v of member %x", alarm.Alarm, alarm.MemberID))
	}
}
