import type { TrafficHistory } from "../data/cluster";
import { lastValue } from "../data/series";
import { LiveChart } from "../parts/chart";
import { byteRate, duration, number } from "../text/format";

/** The throughput and the acknowledgement time of the cluster, or of one broker. */
export function TrafficCharts({ data }: { data?: TrafficHistory }) {
  const recordRate = lastValue(data?.receivedRecords);
  return (
    <>
      <LiveChart
        title="Throughput"
        note={recordRate !== undefined && `${number(recordRate)} records/s`}
        lines={[
          { label: "Produced", points: data?.receivedBytes },
          { label: "Consumed", points: data?.sentBytes },
        ]}
        format={byteRate}
        base={1024}
      />
      <LiveChart
        title="Acknowledgement time"
        lines={[
          { label: "Mean", points: data?.meanAcknowledgement },
          { label: "99th percentile", points: data?.slowAcknowledgement },
        ]}
        format={duration}
        emptyText={data?.meanAcknowledgement && "No producer is sending records."}
      />
    </>
  );
}
