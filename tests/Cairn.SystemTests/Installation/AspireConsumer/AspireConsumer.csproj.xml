<Project Sdk="Aspire.AppHost.Sdk/13.6.5">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
  </PropertyGroup>
  <ItemGroup>
    <Using Include="Xunit" />
    <PackageReference Include="Aspire.Hosting.Testing" Version="13.6.5" />
    <PackageReference Include="Cairn.Aspire.Hosting" Version="$(CairnVersion)" />
    <PackageReference Include="PublicApiGenerator" Version="11.5.4" />
    <PackageReference Include="xunit.v3" Version="3.2.2" />
    <ProjectReference Include="../Photos.Web/Photos.Web.csproj" />
  </ItemGroup>
</Project>
