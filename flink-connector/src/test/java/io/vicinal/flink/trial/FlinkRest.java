package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a JobManager is asked. Jobs are submitted this way too, which saves a client's JVM. */
final class FlinkRest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BOUNDARY = "the-jar-ends-here";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port;

  FlinkRest(int port) {
    this.port = port;
  }

  /** Runs the main class of a jar, from a checkpoint or savepoint if any; returns the job's id. */
  String run(Path jar, Class<?> main, List<String> arguments, Optional<Path> state)
      throws IOException, InterruptedException {
    Map<String, Object> request = new HashMap<>();
    request.put("entryClass", main.getName());
    request.put("programArgsList", arguments);
    state.ifPresent(path -> request.put("savepointPath", path.toUri().toString()));
    return post("/jars/" + upload(jar) + "/run", request).required("jobid").asText();
  }

  /** Ends a job, and returns its savepoint. */
  Path stop(String job) throws IOException, InterruptedException {
    String request = post("/jobs/" + job + "/stop", Map.of()).required("request-id").asText();
    JsonNode outcome =
        await("the savepoint of job " + job)
            .until(
                () -> get("/jobs/" + job + "/savepoints/" + request),
                it -> it.hasNonNull("operation"))
            .get("operation");
    if (!outcome.hasNonNull("location")) {
      throw new IOException("job " + job + " did not stop with a savepoint: " + outcome);
    }
    return Path.of(URI.create(outcome.get("location").asText()));
  }

  /** Waits until a bounded job has finished, without a failure. */
  void awaitFinished(String job) throws IOException, InterruptedException {
    await("the end of job " + job)
        .until(() ->
            get("/jobs/" + job).required("state").asText().equals("FINISHED")
                || !failures(job).isEmpty());
    if (!failures(job).isEmpty()) {
      throw new IOException("job " + job + " has failed: " + failures(job));
    }
  }

  /** The failures that a job has seen lately, the last one first. */
  List<String> failures(String job) throws IOException, InterruptedException {
    return get("/jobs/" + job + "/exceptions")
        .at("/exceptionHistory")
        .findValuesAsText("stacktrace");
  }

  private String upload(Path jar) throws IOException, InterruptedException {
    String head =
        "--%s\r\nContent-Disposition: form-data; name=\"jar\"; filename=\"%s\"\r\n\r\n"
            .formatted(BOUNDARY, jar.getFileName());
    JsonNode answer =
        send(
            to("/jars/upload")
                .header("Content-Type", "multipart/form-data; boundary=" + BOUNDARY)
                .POST(
                    BodyPublishers.concat(
                        BodyPublishers.ofString(head),
                        BodyPublishers.ofFile(jar),
                        BodyPublishers.ofString("\r\n--" + BOUNDARY + "--\r\n"))));
    return Path.of(answer.required("filename").asText()).getFileName().toString();
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    return send(to(path));
  }

  private JsonNode post(String path, Map<String, Object> body)
      throws IOException, InterruptedException {
    return send(to(path).POST(BodyPublishers.ofString(JSON.writeValueAsString(body))));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(Waiting.LONGEST);
  }

  private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 300) {
      throw new IOException(answer + ": " + answer.body());
    }
    return JSON.readTree(answer.body());
  }
}
