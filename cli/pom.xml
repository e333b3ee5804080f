<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-cli</artifactId>
  <name>Quorate cli</name>
  <description>The command quorate: runs processes and clusters, reads and writes, inspects.</description>

  <properties>
    <!-- Jars in lib/tools, which servers do not load. The archive has the same list: distribution/src/assembly/archive.xml. -->
    <tools.groups>software.amazon.awssdk,org.reactivestreams,org.apache.kafka</tools.groups>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-placement-driver</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-store-node</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-console</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- What the launcher puts on the class path, as whole jars: some are signed, some hold native code. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-class-path</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <excludeGroupIds>${tools.groups}</excludeGroupIds>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>tools</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>${tools.groups}</includeGroupIds>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
