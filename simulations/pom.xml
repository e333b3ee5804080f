<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-simulations</artifactId>
  <packaging>pom</packaging>
  <name>Quorate simulations</name>
  <description>Runs the simulations and property tests of the module region, so that no other module waits for them.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <testClassesDirectory>${project.basedir}/../region/target/test-classes</testClassesDirectory>
          <includes>
            <include>**/*Simulation.java</include>
            <include>**/*Properties.java</include>
          </includes>
          <failIfNoTests>true</failIfNoTests>
          <!-- These tests have no deadlines, so they take the processor time that compilers and waiting clusters leave. -->
          <jvm>${project.basedir}/bin/java</jvm>
          <environmentVariables><JAVA_HOME>${java.home}</JAVA_HOME></environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
