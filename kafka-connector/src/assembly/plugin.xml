<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>plugin</id>
  <formats>
    <format>dir</format>
    <format>zip</format>
  </formats>
  <baseDirectory>vicinal-kafka</baseDirectory>
  <files>
    <file>
      <source>../LICENSE</source>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <useTransitiveFiltering>true</useTransitiveFiltering>
      <excludes>
        <!-- The worker's. -->
        <exclude>org.apache.kafka:kafka-clients</exclude>
        <exclude>org.slf4j:slf4j-api</exclude>
        <!-- The command's. -->
        <exclude>info.picocli:picocli</exclude>
        <exclude>io.prometheus:*</exclude>
        <exclude>ch.qos.logback:*</exclude>
      </excludes>
    </dependencySet>
  </dependencySets>
</assembly>
