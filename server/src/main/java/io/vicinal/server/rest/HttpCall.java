package io.vicinal.server.rest;

import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.server.logging.Redaction;
import io.vicinal.server.logging.RequestIds;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/** A request of Jetty and its response, which is written by blocking calls. For one thread. */
final class HttpCall {
  /** Sent uncompressed: floats hardly shrink, and trying takes longer than reading them. */
  static final String BINARY = "application/octet-stream";

  /** A shorter body fits into one packet. */
  private static final int LEAST_COMPRESSED_BYTES = 1500;

  /** Each thread keeps a direct buffer as large as its largest write, outside the budget. */
  private static final int MOST_WRITTEN_BYTES = 32 << 10;

  private final Request request;
  private final Response response;
  private final String id;
  private final long startedNanos = System.nanoTime();

  private byte[] body = {};
  private @Nullable OutputStream stream;
  private @Nullable Throwable aborted;

  HttpCall(Request request, Response response) {
    this.request = request;
    this.response = response;
    this.id = RequestIds.accept(request.getHeaders().get(RequestIds.HEADER));
    response.getHeaders().put(RequestIds.HEADER, id);
  }

  Request request() {
    return request;
  }

  /** By what the request is known in logs. */
  String id() {
    return id;
  }

  TraceContext trace() {
    return TraceContext.parse(header(TraceContext.HEADER)).withRequestId(id);
  }

  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startedNanos);
  }

  String method() {
    return request.getMethod();
  }

  /** As it came, percent-encoded. */
  String path() {
    return Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
  }

  @Nullable String header(String name) {
    return request.getHeaders().get(name);
  }

  /** A text about this request, without API keys. */
  String redact(String text) {
    return Redaction.of(text, header("Authorization"));
  }

  int status() {
    return response.getStatus();
  }

  /** Sets a header of the answer, unless that has begun. */
  void answerHeader(String name, String value) {
    if (stream == null) {
      response.getHeaders().put(name, value);
    }
  }

  /** Sets what {@link #finish} sends. An answer that has begun is broken off instead. */
  void answer(int status, String contentType, byte[] content) {
    if (stream != null) {
      abort(new IOException("status " + status + " after the answer began"));
      return;
    }
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, contentType);
    body = content;
  }

  /** Sends the answer that is set as a beginning, and returns where the rest goes. */
  OutputStream open() throws IOException {
    OutputStream out = new Sliced(Response.asBufferedOutputStream(request, response));
    if (compresses()) {
      response.getHeaders().put(HttpHeader.CONTENT_ENCODING, "gzip");
      response.getHeaders().put(HttpHeader.VARY, HttpHeader.ACCEPT_ENCODING.asString());
      out = new GZIPOutputStream(out);
    }
    stream = out;
    out.write(body);
    body = new byte[0];
    return out;
  }

  /** Breaks the connection, so that the client cannot take a beginning for the whole answer. */
  void abort(Throwable reason) {
    aborted = reason;
    request.getConnectionMetaData().getConnection().getEndPoint().close(reason);
  }

  /**
   * Sends what is left of the answer.
   *
   * @throws IOException if the client did not get all of it
   */
  void finish() throws IOException {
    if (stream != null) {
      // Also on a broken connection, to free the compressor.
      stream.close();
    }
    if (aborted != null) {
      throw new IOException("the answer was broken off", aborted);
    }
    if (stream == null) {
      sendBody();
    }
  }

  private void sendBody() throws IOException {
    if (!request.consumeAvailable()) {
      // The rest of the body is in the way of a next request.
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    if (body.length > MOST_WRITTEN_BYTES
        || (body.length >= LEAST_COMPRESSED_BYTES && compresses())) {
      open().close();
    } else {
      Content.Sink.write(response, true, ByteBuffer.wrap(body));
    }
  }

  private boolean compresses() {
    return request.getHeaders().getQualityCSV(HttpHeader.ACCEPT_ENCODING).contains("gzip")
        && !BINARY.equals(response.getHeaders().get(HttpHeader.CONTENT_TYPE));
  }

  private static final class Sliced extends FilterOutputStream {
    Sliced(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += MOST_WRITTEN_BYTES) {
        out.write(bytes, offset + done, Math.min(MOST_WRITTEN_BYTES, length - done));
      }
    }

    /** Without a flush, so that a short answer gets its Content-Length. */
    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
