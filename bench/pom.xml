<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-bench</artifactId>
  <name>Quorate bench</name>
  <description>The benchmarks for users: quorate bench ycsb, chart, load and control-plane. No server loads them.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>site.ycsb</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- A user's own YCSB finds the bindings in lib/ of the archive. The commands and their libraries are in lib/tools. -->
            <id>ycsb-binding</id><goals><goal>jar</goal></goals>
            <configuration>
              <classifier>ycsb</classifier>
              <outputDirectory>${project.build.directory}/binding</outputDirectory>
              <includes>
                <include>io/quorate/bench/ycsb/*Ycsb.class</include>
                <include>io/quorate/bench/ycsb/*Store*.class</include>
                <include>io/quorate/bench/ycsb/Record*.class</include>
                <include>io/quorate/bench/ycsb/YcsbBinding.class</include>
                <include>io/quorate/bench/ycsb/UpdateRule*.class</include>
                <include>io/quorate/bench/setup/Endpoints*.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- What the launcher adds to the class path of cli. The archive has the same list: distribution/src/assembly/archive.xml. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-class-path</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>site.ycsb,org.apache.htrace,org.codehaus.jackson</includeGroupIds>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

</project>
