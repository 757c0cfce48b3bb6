package io.vicinal.server.cli.collection;

import io.vicinal.protocol.collection.AttachRequest;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.server.cli.connection.NodeCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Attaches an index directory. */
@Command(
    name = "attach",
    description = "Serves an index directory that Spark has written, as a read-only collection.",
    footer = "  vicinal collections attach books s3://lake/indexes/books")
final class AttachCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The new collection.")
  private String name;

  @Parameters(
      index = "1",
      paramLabel = "LOCATION",
      description =
          "The directory, as s3://BUCKET/PATH, gs://BUCKET/PATH,"
              + " abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PATH or file:/PATH. It must be"
              + " under one of the prefixes in the node's option lake.locations. The location"
              + " shared:COLLECTION makes a standby of another cluster's shared collection.")
  private String location;

  @Override
  public void run() {
    CollectionDescription attached =
        target
            .client()
            .post(
                "/v1/attachments", new AttachRequest(name, location), CollectionDescription.class);
    target.print("attached " + name + " with " + attached.statistics().records() + " records");
  }
}
