package io.vicinal.server.s3;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.ContentMd5;
import io.vicinal.server.config.S3Options;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** The objects of a bucket, by PutObject, GetObject, ListObjectsV2 and DeleteObject. */
final class S3ObjectStore implements ObjectStore, AutoCloseable {
  private final S3Client client;
  private final S3Errors errors;
  private final String bucket;

  /**
   * Sends no request yet.
   *
   * @param option the one that names the bucket, for messages
   */
  S3ObjectStore(String bucket, String option, S3Options options, Map<String, String> environment) {
    Region region = S3Clients.region(options, environment);
    S3Credentials credentials =
        S3Credentials.of(options.section(), options.credentialsFile(), region, environment);
    this.client = S3Clients.forWrites(options, region, credentials);
    this.errors =
        new S3Errors(
            options.section(), credentials.origin(), "create the bucket, or correct " + option);
    this.bucket = bucket;
  }

  @Override
  public String location() {
    return "s3://" + bucket;
  }

  @Override
  public void put(String key, ByteBuffer content) {
    send(
        "write",
        key,
        s3 ->
            s3.putObject(
                request -> request.bucket(bucket).key(key).contentMD5(md5(content)),
                body(content)));
  }

  /** Can be read again for each attempt, and copies nothing. */
  static RequestBody body(ByteBuffer content) {
    return RequestBody.fromContentProvider(
        () ->
            new ByteArrayInputStream(
                content.array(), content.arrayOffset() + content.position(), content.remaining()),
        content.remaining(),
        "application/octet-stream");
  }

  static String md5(ByteBuffer content) {
    return Base64.getEncoder().encodeToString(ContentMd5.of(content));
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return send(
        "read",
        key,
        s3 -> {
          try {
            return Optional.of(
                s3.getObject(request -> request.bucket(bucket).key(key), S3ObjectStore::readWhole));
          } catch (NoSuchKeyException e) {
            return Optional.empty();
          }
        });
  }

  /** The JDK's client takes a broken connection for the end, which would pass for damage. */
  private static ByteBuffer readWhole(GetObjectResponse response, InputStream body) {
    try {
      if (response.contentLength() == null) {
        return ByteBuffer.wrap(body.readAllBytes());
      }
      byte[] bytes = new byte[Math.toIntExact(response.contentLength())];
      new DataInputStream(body).readFully(bytes);
      return ByteBuffer.wrap(bytes);
    } catch (IOException e) {
      throw RetryableException.create("the download broke off", e);
    }
  }

  @Override
  public List<Entry> list(String prefix) {
    return send(
        "list",
        prefix,
        s3 ->
            s3
                .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix))
                .contents()
                .stream()
                // Consoles and some stores show folders as objects.
                .filter(object -> !object.key().endsWith("/"))
                .map(object -> new Entry(object.key(), object.lastModified(), object.eTag()))
                .sorted(Comparator.comparing(Entry::key))
                .toList());
  }

  @Override
  public void delete(String key) {
    send(
        "delete",
        key,
        s3 -> {
          try {
            return s3.deleteObject(request -> request.bucket(bucket).key(key));
          } catch (NoSuchKeyException e) {
            // AWS answers 204 in this case, but not every store does.
            return e;
          }
        });
  }

  /** Makes a request, whose failure becomes an error that names the action and the object. */
  <T> T send(String verb, String key, Function<S3Client, T> request) {
    try {
      return request.apply(client);
    } catch (RuntimeException e) {
      throw errors.of(verb + " " + location(key), e);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
