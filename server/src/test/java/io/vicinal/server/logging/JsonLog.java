package io.vicinal.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/** The JSON lines that some loggers write while this is open. */
final class JsonLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

  private final EcsLines encoder = new EcsLines();
  private final List<byte[]> lines = new CopyOnWriteArrayList<>();
  private final List<Logger> loggers = new ArrayList<>();

  static JsonLog of(String... names) {
    JsonLog log = new JsonLog();
    log.encoder.start();
    log.start();
    for (String name : names) {
      Logger logger = (Logger) LoggerFactory.getLogger("io.vicinal." + name);
      logger.setLevel(Level.INFO);
      logger.setAdditive(false);
      logger.addAppender(log);
      log.loggers.add(logger);
    }
    return log;
  }

  /** A field of the lines that have it. */
  List<String> values(String field) {
    return values(field, line -> true);
  }

  List<String> values(String field, Predicate<JsonNode> chosen) {
    return lines.stream()
        .map(JsonLog::parse)
        .filter(chosen)
        .flatMap(line -> line.findValuesAsText(field).stream())
        .toList();
  }

  private static JsonNode parse(byte[] line) {
    try {
      return JSON.readTree(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(encoder.encode(event));
  }

  @Override
  public void close() {
    for (Logger logger : loggers) {
      logger.detachAppender(this);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }
}
