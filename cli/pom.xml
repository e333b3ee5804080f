<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-cli</artifactId>
  <name>Quorate cli</name>
  <description>The command quorate: runs processes and clusters, reads and writes, inspects.</description>

  <properties>
    <!-- Jars in lib/tools, which servers do not load. The archive has the same list: distribution/src/assembly/archive.xml. -->
    <tools.groups>software.amazon.awssdk,org.reactivestreams,org.apache.kafka,org.openjdk.jmh,net.sf.jopt-simple,site.ycsb,org.apache.htrace,org.codehaus.jackson</tools.groups>
    <tools.artifacts>quorate-soak,commons-math3</tools.artifacts>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-placement-driver</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-store-node</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-soak</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-console</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.jclouds.api</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- What the launcher puts on the class path, as whole jars: some are signed, some hold native code. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version>
        <executions>
          <execution>
            <id>launcher-class-path</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <excludeGroupIds>${tools.groups}</excludeGroupIds>
              <excludeArtifactIds>${tools.artifacts}</excludeArtifactIds>
              <includeScope>runtime</includeScope><overWriteSnapshots>true</overWriteSnapshots>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>tools-by-group</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>${tools.groups}</includeGroupIds>
              <includeScope>runtime</includeScope><overWriteSnapshots>true</overWriteSnapshots>
              <outputDirectory>${project.build.directory}/lib/tools</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>tools-by-artifact</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>${tools.artifacts}</includeArtifactIds>
              <includeScope>runtime</includeScope><overWriteSnapshots>true</overWriteSnapshots>
              <outputDirectory>${project.build.directory}/lib/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The module cli-tests runs the integration tests, unless -Dit.test selects some here. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes><include>**/*Simulation.java</include><include>**/*Properties.java</include></includes>
          <systemPropertyVariables>
            <quorate.process.attached>true</quorate.process.attached>
            <quorate.process.options>${quick.jvm.options}</quorate.process.options>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
