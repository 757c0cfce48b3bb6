package io.vicinal.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One bucket on a loopback port, as awkward as a compatible store can be: it has short pages,
 * rejects the SDK's newer checksums, and quotes credentials in its errors.
 */
public final class FakeS3 implements AutoCloseable {
  static final String SECRET = "never-shown";

  /** A fault: the body of a download ends early. */
  static final int BROKEN_OFF = -1;

  private static final int PAGE = 7;

  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong receivedBytes = new AtomicLong();
  private final HttpServer server;
  private volatile ToIntFunction<String> fault = request -> 0;

  private FakeS3(HttpServer server) {
    this.server = server;
  }

  public static FakeS3 start() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("sun.net.httpserver.nodelay", "true");
    FakeS3 s3 =
        new FakeS3(
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
    s3.server.createContext("/bucket", s3::serve);
    s3.server.setExecutor(s3.threads);
    s3.server.start();
    return s3;
  }

  /** Those of a node, whose credentials this writes to a file. */
  public List<String> settings(Path credentials) throws IOException {
    Files.write(
        credentials,
        List.of("[default]", "aws_access_key_id=" + SECRET, "aws_secret_access_key=" + SECRET));
    return List.of(
        "backups.s3.uri=s3://bucket/p/",
        "backups.s3.region=us-east-1",
        "backups.s3.endpoint=http://127.0.0.1:" + server.getAddress().getPort(),
        "backups.s3.credentials-file=" + credentials);
  }

  /** Stores the files of a folder as the objects below the prefix of {@link #settings}. */
  public void upload(Path folder) throws IOException {
    try (Stream<Path> tree = Files.walk(folder)) {
      for (Path file : tree.filter(Files::isRegularFile).toList()) {
        objects.put("p/" + folder.relativize(file), Files.readAllBytes(file));
      }
    }
  }

  /** Maps requests such as {@code PUT p/store.json} to a status, or to 0 for no fault. */
  void fail(ToIntFunction<String> next) {
    fault = next;
  }

  /** The bytes that were put since the last call. */
  long takeReceivedBytes() {
    return receivedBytes.getAndSet(0);
  }

  Set<String> keys() {
    return objects.keySet();
  }

  private void serve(HttpExchange call) throws IOException {
    try (call) {
      byte[] body = call.getRequestBody().readAllBytes();
      String key = call.getRequestURI().getPath().replaceFirst("/bucket/?", "");
      String method = call.getRequestMethod();
      int status = fault.applyAsInt(method + " " + key);
      byte[] stored = objects.get(key);
      if (status > 0) {
        refuse(call, status, status == 503 ? "SlowDown" : "AccessDenied");
      } else if (key.isEmpty()) {
        list(call);
      } else if (method.equals("PUT")) {
        put(call, key, body);
      } else if (stored == null) {
        refuse(call, 404, "NoSuchKey");
      } else if (method.equals("DELETE")) {
        objects.remove(key);
        call.sendResponseHeaders(204, -1);
      } else if (call.getRequestHeaders().containsKey("Range")) {
        range(call, stored);
      } else {
        call.sendResponseHeaders(200, stored.length);
        call.getResponseBody().write(stored, 0, stored.length - (status == BROKEN_OFF ? 1 : 0));
        call.getResponseBody().flush();
      }
    }
  }

  private static void range(HttpExchange call, byte[] stored) throws IOException {
    String[] bounds = call.getRequestHeaders().getFirst("Range").split("[=-]", -1);
    int first = Integer.parseInt(bounds[1]);
    int last = (int) Math.min(Long.parseLong(bounds[2]), stored.length - 1);
    call.getResponseHeaders()
        .set("Content-Range", "bytes %d-%d/%d".formatted(first, last, stored.length));
    call.sendResponseHeaders(206, last - first + 1);
    call.getResponseBody().write(stored, first, last - first + 1);
  }

  private void put(HttpExchange call, String key, byte[] body) throws IOException {
    Headers headers = call.getRequestHeaders();
    if (!headers.containsKey("Content-MD5")
        || headers.keySet().stream()
            .anyMatch(name -> name.matches("(?i).*(checksum|trailer|decoded).*"))) {
      refuse(call, 501, "NotImplemented");
      return;
    }
    objects.put(key, body);
    receivedBytes.addAndGet(body.length);
    call.sendResponseHeaders(200, -1);
  }

  private void list(HttpExchange call) throws IOException {
    Map<String, String> query =
        Arrays.stream(call.getRequestURI().getQuery().split("&", -1))
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    List<String> page =
        objects.tailMap(query.getOrDefault("continuation-token", ""), false).keySet().stream()
            .filter(key -> key.startsWith(query.getOrDefault("prefix", "")))
            .limit(PAGE)
            .toList();
    StringBuilder xml = new StringBuilder(tag("IsTruncated", page.size() == PAGE));
    for (String key : page) {
      xml.append(
          tag(
              "Contents",
              tag("Key", key)
                  + tag("Size", objects.getOrDefault(key, new byte[0]).length)
                  + tag("LastModified", Instant.now().truncatedTo(ChronoUnit.HOURS))
                  + tag("ETag", System.identityHashCode(objects.get(key)))));
    }
    if (page.size() == PAGE) {
      xml.append(tag("NextContinuationToken", page.get(PAGE - 1)));
    }
    answer(call, 200, tag("ListBucketResult", xml));
  }

  private static void refuse(HttpExchange call, int status, String code) throws IOException {
    answer(call, status, tag("Error", tag("Code", code) + tag("Message", SECRET)));
  }

  private static String tag(String name, Object content) {
    return "<" + name + ">" + content + "</" + name + ">";
  }

  private static void answer(HttpExchange call, int status, String xml) throws IOException {
    byte[] bytes = xml.getBytes(UTF_8);
    call.sendResponseHeaders(status, bytes.length);
    call.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
