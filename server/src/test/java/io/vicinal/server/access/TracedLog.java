package io.vicinal.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.logging.NodeLogging;
import java.io.ByteArrayOutputStream;
import org.slf4j.LoggerFactory;

/** All that a node logs at {@code log.level=trace}, until this is closed. */
final class TracedLog implements AutoCloseable {
  private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  TracedLog() {
    NodeLogging.configure(new NodeConfiguration.Log(LogFormat.ECS, LogLevel.TRACE));
    ((ConsoleAppender<?>) context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr"))
        .setOutputStream(written);
  }

  String text() {
    return written.toString(UTF_8);
  }

  @Override
  public void close() throws JoranException {
    context.reset();
    new ContextInitializer(context).autoConfig();
  }
}
