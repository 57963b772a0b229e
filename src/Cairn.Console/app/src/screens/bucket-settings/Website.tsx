import { XmlSetting } from './XmlSetting';

const Example = `<WebsiteConfiguration>
  <IndexDocument><Suffix>index.html</Suffix></IndexDocument>
  <ErrorDocument><Key>404.html</Key></ErrorDocument>
</WebsiteConfiguration>`;

export function Website({ bucket }: { bucket: string }) {
  return (
    <XmlSetting
      bucket={bucket}
      name="website"
      missingCode="NoSuchWebsiteConfiguration"
      label="Website configuration"
      example={Example}
      describe={website =>
        website === null ? (
          <p>This bucket is not a website.</p>
        ) : (
          <p>
            Nodes that run with <code>--website-address</code> serve this website. Visitors see only the objects that are public.
          </p>
        )
      }
    />
  );
}
