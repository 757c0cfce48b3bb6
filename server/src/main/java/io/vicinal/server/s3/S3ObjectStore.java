package io.vicinal.server.backup;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.S3Options;
import io.vicinal.server.s3.S3Clients;
import io.vicinal.server.s3.S3Credentials;
import io.vicinal.server.s3.S3Errors;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * The objects below a prefix of a bucket, by PutObject, GetObject, ListObjectsV2 and DeleteObject.
 */
final class S3ObjectStore implements ObjectStore, AutoCloseable {
  private final S3Client client;
  private final S3Errors errors;
  private final String location;
  private final String bucket;
  private final String root;

  private S3ObjectStore(S3Client client, S3Errors errors, URI uri) {
    this.client = client;
    this.errors = errors;
    this.location = uri.toString().replaceFirst("/$", "");
    this.bucket = uri.getAuthority();
    this.root = URI.create(location + "/").getPath().substring(1);
  }

  /** Sends no request yet. */
  static S3ObjectStore open(URI uri, S3Options options, Map<String, String> environment) {
    Region region = S3Clients.region(options, environment);
    S3Credentials credentials =
        S3Credentials.of(options.section(), options.credentialsFile(), region, environment);
    return new S3ObjectStore(
        S3Clients.forBackups(options, region, credentials),
        new S3Errors(
            options.section(),
            credentials.origin(),
            "create the bucket, or correct " + Options.BACKUPS_S3_URI.key()),
        uri);
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public void put(String key, ByteBuffer content) {
    RequestBody body =
        RequestBody.fromContentProvider(
            () ->
                new ByteArrayInputStream(
                    content.array(),
                    content.arrayOffset() + content.position(),
                    content.remaining()),
            content.remaining(),
            "application/octet-stream");
    send(
        "write",
        key,
        () ->
            client.putObject(
                request -> request.bucket(bucket).key(root + key).contentMD5(md5(content)), body));
  }

  /** The one checksum that every store verifies before it accepts an object. */
  private static String md5(ByteBuffer content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(content.duplicate());
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no MD5", e);
    }
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return send(
        "read",
        key,
        () -> {
          try {
            return Optional.of(
                client.getObject(
                    request -> request.bucket(bucket).key(root + key), S3ObjectStore::readWhole));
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
        () ->
            client
                .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(root + prefix))
                .contents()
                .stream()
                // Consoles and some stores show folders as objects.
                .filter(object -> !object.key().endsWith("/"))
                .map(
                    object ->
                        new Entry(
                            object.key().substring(root.length()),
                            object.lastModified(),
                            object.eTag()))
                .sorted(Comparator.comparing(Entry::key))
                .toList());
  }

  @Override
  public void delete(String key) {
    send(
        "delete",
        key,
        () -> {
          try {
            return client.deleteObject(request -> request.bucket(bucket).key(root + key));
          } catch (NoSuchKeyException e) {
            // AWS answers 204 in this case, but not every store does.
            return e;
          }
        });
  }

  private <T> T send(String verb, String key, Supplier<T> request) {
    try {
      return request.get();
    } catch (RuntimeException e) {
      throw errors.of(verb + " " + location(key), e);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
