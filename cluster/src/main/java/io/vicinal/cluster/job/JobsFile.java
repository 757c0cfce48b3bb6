package io.vicinal.cluster.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.json.Json;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of a node across restarts. No data depends on this file, so its failures are only
 * logged: a failing disk must not prevent a backup.
 */
record JobsFile(StorageDirectory directory) {
  private static final Logger logger = LoggerFactory.getLogger(JobsFile.class);
  private static final String FILE = "jobs.json";
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  List<JobResponse> read() {
    if (!directory.exists(FILE)) {
      return List.of();
    }
    try {
      StoredJson json =
          StoredJson.of(ChecksummedJson.read(directory, FILE), directory.location() + "/" + FILE);
      json.requireVersion(VERSIONS);
      return json.list("jobs").stream()
          .map(job -> Json.read(job.node(), JobResponse.class, FILE))
          .toList();
    } catch (VicinalException e) {
      logger.warn("the jobs from before this start are forgotten: {}", e.getMessage());
      return List.of();
    }
  }

  void write(List<JobResponse> jobs) {
    ObjectNode json = ChecksummedJson.create().put("formatVersion", VERSIONS.newest());
    jobs.stream().map(Json::writeTree).forEach(json.putArray("jobs")::add);
    try {
      ChecksummedJson.write(directory, FILE, json);
    } catch (VicinalException e) {
      logger.warn("a restart would forget the latest jobs: {}", e.getMessage());
    }
  }
}
