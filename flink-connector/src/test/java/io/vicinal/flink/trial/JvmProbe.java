package io.vicinal.flink.trial;

import static java.lang.management.ManagementFactory.getPlatformMXBean;
import static java.lang.management.ManagementFactory.getPlatformMXBeans;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Looks at what jobs have left in a process of Flink. */
final class JvmProbe implements AutoCloseable {
  private final JMXConnector connector;
  private final MBeanServerConnection beans;

  /**
   * What is left after a garbage collection.
   *
   * @param loaders the class loaders of jobs
   * @param threads the names of the connector's threads
   */
  record Usage(long loaders, List<String> threads, long metaspaceBytes, long directBytes) {
    /**
     * Whether no thread is left, and no class loader but for so many. Java 17 keeps one more: that
     * of the last record whose methods it has linked.
     */
    boolean keepsOnly(long others) {
      return loaders <= others + 1 && threads.isEmpty();
    }
  }

  private JvmProbe(JMXConnector connector) throws IOException {
    this.connector = connector;
    this.beans = connector.getMBeanServerConnection();
  }

  @SuppressWarnings("BanJNDI") // The address is that of a process which the test has started.
  static JvmProbe attach(ServerProcess process) throws IOException, AttachNotSupportedException {
    VirtualMachine machine = VirtualMachine.attach(Long.toString(process.pid()));
    try {
      JMXServiceURL address = new JMXServiceURL(machine.startLocalManagementAgent());
      return new JvmProbe(JMXConnectorFactory.connect(address));
    } finally {
      machine.detach();
    }
  }

  Usage usage() throws IOException, JMException {
    getPlatformMXBean(beans, MemoryMXBean.class).gc();
    long metaspace =
        getPlatformMXBeans(beans, MemoryPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("Metaspace"))
            .mapToLong(pool -> pool.getUsage().getUsed())
            .sum();
    long direct =
        getPlatformMXBeans(beans, BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
    List<String> threads =
        Arrays.stream(getPlatformMXBean(beans, ThreadMXBean.class).dumpAllThreads(false, false, 0))
            .map(ThreadInfo::getThreadName)
            .filter(name -> name.matches("(vicinal|grpc|globalEventExecutor).*"))
            .toList();
    return new Usage(loaders(), threads, metaspace, direct);
  }

  private long loaders() throws IOException, JMException {
    ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
    String table = (String) beans.invoke(commands, "vmClassloaderStats", null, null);
    return table.lines().filter(line -> line.contains("ChildFirstClassLoader")).count();
  }

  @Override
  public void close() throws IOException {
    connector.close();
  }
}
