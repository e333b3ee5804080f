<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-bom</artifactId>
  <packaging>pom</packaging>
  <name>Quorate BOM</name>
  <description>Versions of all published artifacts, to import into the dependencyManagement of a project.</description>

  <properties>
    <flatten.mode>bom</flatten.mode>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-placement-driver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-store-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
