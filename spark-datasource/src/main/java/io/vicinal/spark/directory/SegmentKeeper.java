package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.write.job.SegmentJob;
import java.nio.file.Path;

/** Uploads segments to the folder of a job, each under a name of its own. */
record SegmentKeeper(HadoopDirectory files, String jobFolder, IndexRevision revision)
    implements SegmentJob.Keeper<ShippedSegment> {
  private static final long serialVersionUID = 1L;

  @Override
  public ShippedSegment keep(Path segment, CollectionSchema schema) {
    StorageDirectory local = FileSystemDirectory.open(segment);
    FileChecksum checksum = FileChecksum.of(local, SegmentDescriptor.FILE);
    SegmentFiles built =
        SegmentFiles.in(local, SegmentBuilder.ID, checksum, SchemaHistory.of(schema));
    SegmentDescriptor descriptor = built.descriptor();
    String folder = jobFolder + "/" + descriptor.uuid();
    local.list().forEach(file -> files.upload(segment.resolve(file), folder + "/" + file));
    ShippedSegment kept =
        ShippedSegment.of(folder, descriptor.rows(), descriptor.bytes(), checksum);
    return built.isSearchedByRange() ? kept.asSearchedByRange() : kept;
  }
}
