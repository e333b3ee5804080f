<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-shaded</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-embedded-shaded</artifactId>
  <name>Quorate embedded, shaded</name>
  <description>A whole cluster in one JVM, for the tests of applications that use the shaded client.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk-shaded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <includes>
              <include>io.quorate:quorate-embedded</include>
              <include>io.quorate:quorate-raft</include>
              <include>io.quorate:quorate-region</include>
              <include>io.quorate:quorate-placement-driver</include>
              <include>io.quorate:quorate-gateway</include>
              <include>io.quorate:quorate-store-node</include>
              <include>io.quorate:quorate-server</include>
              <include>io.grpc:grpc-inprocess</include>
              <include>com.google.protobuf:protobuf-java-util</include>
              <include>com.github.ben-manes.caffeine:caffeine</include>
              <include>org.springframework.security:spring-security-crypto</include>
              <include>com.alipay.sofa:jraft-core</include>
              <include>org.ow2.asm:asm</include>
              <include>org.jctools:jctools-core</include>
              <include>at.yawk.lz4:lz4-java</include>
              <include>commons-io:commons-io</include>
              <include>org.apache.commons:commons-lang3</include>
              <include>io.dropwizard.metrics:metrics-core</include>
            </includes>
          </artifactSet>
          <!-- jraft keeps its package, as in the release of quorate-embedded. -->
          <relocations combine.children="append">
            <relocation><pattern>com.github.benmanes</pattern><shadedPattern>io.quorate.shaded.com.github.benmanes</shadedPattern></relocation>
            <relocation><pattern>org.springframework.security</pattern><shadedPattern>io.quorate.shaded.org.springframework.security</shadedPattern></relocation>
            <relocation><pattern>com.lmax.disruptor</pattern><shadedPattern>io.quorate.shaded.com.lmax.disruptor</shadedPattern></relocation>
            <relocation><pattern>org.objectweb.asm</pattern><shadedPattern>io.quorate.shaded.org.objectweb.asm</shadedPattern></relocation>
            <relocation><pattern>org.jctools</pattern><shadedPattern>io.quorate.shaded.org.jctools</shadedPattern></relocation>
            <relocation><pattern>net.jpountz</pattern><shadedPattern>io.quorate.shaded.net.jpountz</shadedPattern></relocation>
            <relocation><pattern>org.apache.commons</pattern><shadedPattern>io.quorate.shaded.org.apache.commons</shadedPattern></relocation>
            <relocation><pattern>com.codahale.metrics</pattern><shadedPattern>io.quorate.shaded.com.codahale.metrics</shadedPattern></relocation>
          </relocations>
          <filters combine.children="append">
            <filter><artifact>com.alipay.sofa:jraft-core</artifact><excludes><exclude>com/google/**</exclude><exclude>gen.sh</exclude></excludes></filter>
            <filter><artifact>io.quorate:quorate-raft</artifact><excludes><exclude>com/google/**</exclude></excludes></filter>
            <!-- Its native libraries are not used. -->
            <filter><artifact>at.yawk.lz4:lz4-java</artifact><includes><include>net/**/*.class</include></includes></filter>
          </filters>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
