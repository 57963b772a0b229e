<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <RunAnalyzers>false</RunAnalyzers>
    <NuGetAudit>false</NuGetAudit>
    <DefineConstants Condition="$(ClientVersion.StartsWith('3.'))">SDK3</DefineConstants>
  </PropertyGroup>
  <ItemGroup>
    <Compile Remove="AwsClientTests.cs" Condition="'$(Client)' == 'Minio'" />
    <Compile Remove="MinioClientTests.cs" Condition="'$(Client)' != 'Minio'" />
    <PackageReference Include="Cairn.Testing.Core" Version="$(CairnVersion)" />
    <PackageReference Include="$(Client)" Version="$(ClientVersion)" />
    <PackageReference Include="Microsoft.Extensions.TimeProvider.Testing" Version="11.1.0" />
    <PackageReference Include="xunit.v3" Version="4.0.4" />
    <!-- The server uses later major versions of these libraries. -->
    <PackageReference Include="Microsoft.IdentityModel.JsonWebTokens" Version="7.7.1" />
    <PackageReference Include="System.IO.Hashing" Version="9.0.4" />
    <PackageReference Include="YamlDotNet" Version="16.3.0" />
  </ItemGroup>
</Project>
