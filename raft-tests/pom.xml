<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-raft-tests</artifactId>
  <packaging>pom</packaging>
  <name>Quorate raft tests</name>
  <description>Runs the integration tests of the module raft, so that no other module waits for them.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <testClassesDirectory>${project.basedir}/../raft/target/test-classes</testClassesDirectory>
          <includes><include>**/*IT.java</include></includes>
          <failIfNoTests>true</failIfNoTests>
          <!-- Each JVM runs one class at a time: Lincheck instruments all of it, and other tests count its threads. -->
          <forkCount>2</forkCount>
          <properties combine.self="override"/>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
