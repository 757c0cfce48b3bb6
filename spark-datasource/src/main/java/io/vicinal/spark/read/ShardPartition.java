package io.vicinal.spark.read;

import io.vicinal.client.BatchStream;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import java.util.List;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.connector.read.InputPartition;

/**
 * What a scan has of one shard.
 *
 * @param endpoint where it is
 */
record ShardPartition(ScanEndpoint endpoint) implements ScanPartition {
  private static final long serialVersionUID = 1L;

  static InputPartition[] of(List<ScanEndpoint> endpoints) {
    return endpoints.stream().map(ShardPartition::new).toArray(InputPartition[]::new);
  }

  @Override
  public Batches open(ConnectionSettings connection) {
    return new Streamed(Connections.to(connection.at(endpoint.uri())).openScan(endpoint));
  }

  private record Streamed(BatchStream stream) implements Batches {
    @Override
    public VectorSchemaRoot root() {
      return stream.root();
    }

    @Override
    public boolean loadNext() {
      return stream.loadNext();
    }

    @Override
    public void close() {
      stream.close();
    }
  }
}
